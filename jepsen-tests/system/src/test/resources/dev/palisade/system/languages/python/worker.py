"""Answers each line of its input, as Worker.java describes."""
import os
import signal
import sys

import etcd3  # type: ignore

from fenced_lock import LockLost, LockTimeout, Turn, UnknownOutcome, lock

host, port = f"ipv4:{sys.argv[1]}".rsplit(":", 1)
client = etcd3.client(
    host, port, grpc_options=[("grpc.lb_policy_name", "round_robin")],
    ca_cert=os.getenv("WORKER_CA"), user=os.getenv("WORKER_USER"),
    password=os.getenv("WORKER_PASSWORD"))
turns: dict[str, Turn] = {}
KINDS: dict[type, str] = {
    LockLost: "lost", LockTimeout: "timeout", UnknownOutcome: "unknown"}


def run(holder: str, verb: str, *args: str) -> str:
    if verb == "lock":
        turns[holder] = lock(client, args[0], ttl=int(args[1]),
                             wait=int(args[2]), holder=holder)
        return f"token {turns[holder].token}"
    turn = turns[holder]
    if verb == "put":
        turn.put(args[0], args[1])
    elif verb == "delete":
        turn.delete(args[0])
    elif verb == "move":
        turn.write(client.transactions.delete(args[0]),
                   client.transactions.put(args[1], args[2]))
    elif verb == "release":
        turn.release()
    elif turn.lost.wait(int(args[0])):
        raise LockLost(turn.reason)
    return "ok"


def answer(words: list[str]) -> None:
    try:
        print(run(*words))
    except Exception as error:
        print(KINDS.get(type(error), "error"), *str(error).split())


for line in sys.stdin:
    if not line.startswith("fork "):
        answer(line.split())
    elif child := os.fork():
        os.waitpid(child, 0)
    else:
        signal.alarm(100)  # A child that hangs must not outlive its test.
        answer(line.split()[1:])
        os._exit(0)
