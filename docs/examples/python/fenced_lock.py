"""A lock whose writes the store refuses once the lock is lost.

Copy this file into your project. It needs the package etcd3 0.12.

    with lock(client, "locks/payroll") as turn:
        turn.put("payroll/today", "42 rows")

Each turn has a new lease and the key NAME/LEASE; the oldest key holds the
lock. Calls use the client's stubs, as its methods drop the text of errors.
"""
from __future__ import annotations

import math
import os
import re
import socket
from threading import Event, Thread
from time import monotonic, sleep
from typing import Any

from etcd3 import Etcd3Client, etcdrpc, transactions  # type: ignore
from grpc import RpcError  # type: ignore

_RETRY_SECONDS = 0.25
_BRIEF_SECONDS = 3  # The most for a release, and the least for a wait's calls.
_SLACK_SECONDS = 30  # A waiter holds nothing, so it may outlast its clock.
# Refusals, after which a wait ends or goes on. Any other call may have been
# applied, even with RESOURCE_EXHAUSTED: a client says that of a long answer.
_FINAL = re.compile(
    "INVALID_ARGUMENT|NOT_FOUND|PERMISSION_DENIED|FAILED_PRECONDITION"
    "|OUT_OF_RANGE|UNAUTHENTICATED|UNIMPLEMENTED|RESOURCE_EXHAUSTED: "
    "(etcdserver: mvcc: database space|Sent message|gRPC message exceeds)")
_PASSING = re.compile(
    "RESOURCE_EXHAUSTED: (etcdserver|palisade): "
    "|UNAVAILABLE: (etcdserver: no leader|palisade: "
    "(.*; use another node|cannot check the login|too many))")
# The store keeps a later turn for a waiter that asks again.
_NATIVE = re.compile("FAILED_PRECONDITION: palisade: fenced: the native lock ")


class LockLost(Exception):
    """The turn is over, and this write was not applied. Stop working."""


class LockTimeout(Exception):
    """The wait was given up."""


class UnknownOutcome(Exception):
    """The write may be applied, now or until the turn's key is deleted."""


def lock(client: Etcd3Client, name: str, *, ttl: int = 10,
         wait: float = math.inf, holder: str = "") -> Turn:
    """Wait for the lock, and renew it until its release. Times are seconds."""
    if not name or not isinstance(ttl, int) or ttl < 2:
        raise ValueError(f"invalid lock '{name}' with ttl {ttl}; "
                         "expected a name, and 2 or more whole seconds")
    turn = Turn(client, name, ttl)
    try:
        turn._acquire(holder or f"{socket.gethostname()}:{os.getpid()}", wait)
    except BaseException:
        turn.release()
        raise
    return turn


class Turn:
    """One holding of a lock. Threads may share it, but processes may not."""

    def __init__(self, client: Etcd3Client, name: str, ttl: int) -> None:
        self.reason = ""  # Why `lost` is set.
        self._lost = Event()
        self._client, self._name, self._ttl = client, name, ttl
        self._lease, self._key, self._token = 0, b"", 0
        self._step = ttl / 4  # Between renewals.
        self._renewed, self._trouble = monotonic(), ""
        self._last_call_took, self._calls_end = 0.0, math.inf
        self._pid = vars(client).setdefault("_fenced_lock_pid", os.getpid())
        self._refuse_a_fork()

    def __enter__(self) -> Turn:
        return self

    def __exit__(self, *_: object) -> None:
        self.release()

    @property
    def lost(self) -> Event:
        """Set when the lock is lost or released."""
        self._refuse_a_fork()
        return self._lost

    @property
    def token(self) -> int:
        """For a guard in another system: each later turn has a higher one."""
        return self._token

    def put(self, key: str | bytes, value: str | bytes) -> None:
        self.write(transactions.Put(key, value))

    def delete(self, key: str | bytes) -> None:
        self.write(transactions.Delete(key))

    def write(self, *ops: transactions.Put | transactions.Delete) -> None:
        """Apply all operations or none. Only a passing refusal is repeated."""
        self._refuse_a_fork()
        request = self._fenced(self._client._ops_to_requests(ops))
        began = monotonic()
        while True:
            try:
                self._proven(self._client.kvstub.Txn(
                    request, began + self._ttl - monotonic(),
                    self._client.metadata, wait_for_ready=True))
                return
            except RpcError as error:
                is_final = _is(_FINAL, error)
                if not is_final and not _is(_PASSING, error):
                    raise UnknownOutcome("the write may or may not be applied:"
                                         f" {error.details()}") from error
                if "palisade: unguarded" in error.details():  # A restore.
                    raise self._end(error.details()) from error
                if is_final or monotonic() - began > self._ttl / 2:
                    raise
            sleep(_RETRY_SECONDS)

    def release(self) -> None:
        """End the turn. Without an answer in 3 s, its lease has to expire."""
        if os.getpid() != self._pid:
            return  # A child that leaves `with` must not end the turn.
        self._end("it was released")
        give_up = monotonic() + _BRIEF_SECONDS
        while self._lease and (left := give_up - monotonic()) > 0:
            try:
                self._client.leasestub.LeaseRevoke(
                    etcdrpc.LeaseRevokeRequest(ID=self._lease),
                    min(left, _BRIEF_SECONDS / 2), self._client.metadata)
                return
            except RpcError as error:
                if _is(_FINAL, error):
                    return
                sleep(_RETRY_SECONDS)

    def _acquire(self, holder: str, wait: float) -> None:
        give_up = monotonic() + wait
        self._calls_end = monotonic() + max(wait, _BRIEF_SECONDS)
        native = ""
        while not self._lost.is_set():
            try:
                if not self._token:
                    self._enqueue(holder)
                answer = self._check(self._queue("ASCEND"),
                                     self._queue("DESCEND", self._token - 1))
                if ahead := answer.responses[1].response_range.kvs:
                    why = _holder(answer)
                    self._await_deletion(ahead[0].key, answer, give_up)
                elif self._left() > self._step and not self._lost.is_set():
                    self._calls_end = math.inf
                    Thread(target=self._expire, daemon=True).start()
                    return
                else:
                    why = "its lease was not renewed in time"
                    sleep(_RETRY_SECONDS)
            except RpcError as error:
                if error.code().name == "NOT_FOUND":
                    raise self._end("its lease has ended") from error
                if _is(_FINAL, error) and not _is(_NATIVE, error):
                    raise
                if _is(_NATIVE, error):
                    native = error.details()
                # The end of the wait may cut the last attempt short.
                why = native if native and not self._token else error.details()
                self._back_off(error)
            if monotonic() >= give_up:
                raise LockTimeout(f"gave up on lock '{self._name}': {why}")
            self._end_if_silent(_SLACK_SECONDS)
        raise LockLost(self.reason)

    def _enqueue(self, holder: str) -> None:
        """Safe to repeat: a second put keeps the key's create revision."""
        if not self._lease:
            sent = monotonic()
            self._lease = self._call(
                self._client.leasestub.LeaseGrant,
                etcdrpc.LeaseGrantRequest(TTL=self._ttl)).ID
            self._key = f"{self._name}/{self._lease:x}".encode()
            self._renewed, self._trouble = sent, ""
            Thread(target=self._keep, daemon=True).start()
        put = {"key": self._key, "value": holder.encode(),
               "lease": self._lease, "prev_kv": True}
        answer = self._call(self._client.kvstub.Put, etcdrpc.PutRequest(**put))
        self._token = answer.prev_kv.create_revision or answer.header.revision
        Thread(target=self._watch_own_key, daemon=True).start()

    def _keep(self) -> None:
        """Renewals overlap, because a node may be slow, or may hang."""
        while not self._lost.is_set():
            if monotonic() - self._renewed >= self._step:
                Thread(target=self._renew, daemon=True).start()
            self._lost.wait(self._step / 5)

    def _renew(self) -> None:
        sent = monotonic()
        try:
            for answer in self._client.leasestub.LeaseKeepAlive(
                    iter([etcdrpc.LeaseKeepAliveRequest(ID=self._lease)]),
                    self._ttl, self._client.metadata):
                if answer.TTL > 0 and sent > self._renewed:
                    self._renewed, self._trouble = sent, ""
        except RpcError as error:
            self._back_off(error)
        except ValueError as closed_client:
            self._end(str(closed_client))

    def _expire(self) -> None:
        while not self._lost.wait(self._left()):
            self._end_if_silent(0)

    def _end_if_silent(self, slack: float) -> None:
        if self._left() + slack <= 0:
            self._end(f"no answer within its time to live{self._trouble}")

    def _watch_own_key(self) -> None:
        while not self._lost.is_set():
            try:
                self._await_deletion(self._key, self._check(), math.inf)
            except RpcError as error:
                self._back_off(error)
            except LockLost:
                return
            except ValueError as closed_client:
                self._end(str(closed_client))

    def _await_deletion(self, key: bytes, seen: Any, until: float) -> None:
        """May return early. Callers read again, so a watch may break."""
        request = etcdrpc.WatchRequest(create_request={
            "key": key, "start_revision": seen.header.revision + 1})
        stream = etcdrpc.WatchStub(self._client.channel).Watch(
            iter([request]), min(self._step, until - monotonic()),
            self._client.metadata)
        try:
            for answer in stream:
                if answer.events:
                    return
                if answer.canceled:
                    break
        except RpcError as error:
            if error.code().name == "DEADLINE_EXCEEDED":
                return
        finally:
            stream.cancel()
        sleep(_RETRY_SECONDS)

    def _fenced(self, ops: object) -> Any:
        # Never read the proof from the store: it may be a successor's.
        proof = transactions.Create(self._key) == self._token
        return etcdrpc.TxnRequest(compare=[proof.build_message()],
                                  success=ops, failure=[self._queue("ASCEND")])

    def _check(self, *reads: object) -> Any:
        request = self._fenced(reads)
        return self._proven(self._call(self._client.kvstub.Txn, request))

    def _proven(self, answer: Any) -> Any:
        if not answer.succeeded:
            raise self._end(_holder(answer))
        return answer

    def _queue(self, order: str, up_to: int = 0) -> Any:
        name = self._name.encode()
        return etcdrpc.RequestOp(request_range=etcdrpc.RangeRequest(
            key=name + b"/", range_end=name + b"0", limit=1,
            sort_target="CREATE", sort_order=order, max_create_revision=up_to))

    def _call(self, method: Any, request: object) -> Any:
        """Grows patient with a slow store, but leaves a node that hangs."""
        began = monotonic()
        timeout = min(max(self._step, 2 * self._last_call_took),
                      self._calls_end - began, self._left() + _SLACK_SECONDS)
        try:
            return method(request, timeout, self._client.metadata)
        finally:
            self._last_call_took = monotonic() - began

    def _back_off(self, error: RpcError) -> None:
        self._trouble = f" ({error.details()})"
        sleep(_RETRY_SECONDS)

    def _left(self) -> float:
        # The store counts from a later moment, but its clock may be faster.
        return self._renewed + self._ttl * 0.99 - monotonic()

    def _refuse_a_fork(self) -> None:
        # Neither gRPC nor the threads that set `lost` survive a fork.
        if os.getpid() != self._pid:
            raise RuntimeError(
                f"cannot use lock '{self._name}' after a fork: its client "
                f"belongs to process {self._pid}; write there, or spawn a "
                "process with a client and a lock of its own")

    def _end(self, why: str) -> LockLost:
        message = f"lock '{self._name}' is lost, stop working: {why}"
        self.reason = self.reason or message
        self._lost.set()
        return LockLost(message)


def _is(refusal: re.Pattern[str], error: RpcError) -> bool:
    return bool(refusal.match(f"{error.code().name}: {error.details()}"))


def _holder(answer: Any) -> str:
    for first in answer.responses[0].response_range.kvs:
        name = (first.value or first.key).decode(errors="replace")
        return f"{name} holds it with token {first.create_revision}"
    return "nobody holds it"
