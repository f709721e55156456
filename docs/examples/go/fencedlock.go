// Package fencedlock is a lock whose writes the store refuses once the lock is lost.
//
// Copy this file into your project. It needs etcd's client 3.5.16, and so Go 1.22.
//
//	turn, err := fencedlock.Lock(ctx, client, "locks/payroll", fencedlock.Options{})
//	if err != nil {
//		return err
//	}
//	defer turn.Release()
//	return turn.Put(ctx, "payroll/today", "42 rows")
//
// Each turn has a new lease and the key NAME/LEASE; the oldest key holds the lock.
package fencedlock

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/status"
)

const (
	retryPause  = 250 * time.Millisecond
	releaseTime = 3 * time.Second
	slack       = 30 * time.Second // A waiter holds nothing, so it may outlast its clock.
)

// Refusals, after which a wait ends or goes on. Any other call may have been applied,
// even with ResourceExhausted: a client says that of a long answer.
var (
	final = regexp.MustCompile("^(InvalidArgument|NotFound|PermissionDenied|FailedPrecondition" +
		"|OutOfRange|Unauthenticated|Unimplemented|ResourceExhausted: " +
		"(etcdserver: mvcc: database space|trying to send message|gRPC message exceeds))")
	passing = regexp.MustCompile("^(ResourceExhausted: (etcdserver|palisade): " +
		"|Unavailable: (etcdserver: no leader|palisade: " +
		"(.*; use another node|cannot check the login|too many)))")
	// The store keeps a later turn for a waiter that asks again.
	native = regexp.MustCompile("^FailedPrecondition: palisade: fenced: the native lock ")
)

var (
	// ErrLockLost means that the turn is over, and that this write was not applied.
	ErrLockLost = errors.New("lost, stop working")
	// ErrLockTimeout means that the wait was given up, because its context ended.
	ErrLockTimeout = errors.New("gave up")
	// ErrUnknownOutcome means that the write may be applied, now or until the turn's key is deleted.
	ErrUnknownOutcome = errors.New("the write may or may not be applied")
)

// Options may be left empty.
type Options struct {
	TTL    time.Duration // How long a failed holder keeps the lock; 10 s by default.
	Holder string        // The name that others see; HOST:PID by default.
}

// Turn is one holding of a lock. Goroutines may share it.
type Turn struct {
	client    *clientv3.Client
	name, key string
	lease     clientv3.LeaseID
	token     int64
	ttl       time.Duration
	step      time.Duration // Between renewals.
	renewed   atomic.Pointer[time.Time]
	lastTook  atomic.Int64 // The duration of the last attempt.
	ctx       context.Context
	cancel    context.CancelCauseFunc
}

// Lock waits for the lock, and renews it until its release. The context limits only the wait.
func Lock(ctx context.Context, client *clientv3.Client, name string, o Options) (*Turn, error) {
	if o.TTL == 0 {
		o.TTL = 10 * time.Second
	}
	if name == "" || o.TTL < 2*time.Second || o.TTL%time.Second != 0 {
		return nil, fmt.Errorf(
			"invalid lock '%s' with ttl %v; expected a name, and 2 or more whole seconds", name, o.TTL)
	}
	if o.Holder == "" {
		host, _ := os.Hostname()
		o.Holder = fmt.Sprintf("%s:%d", host, os.Getpid())
	}
	t := &Turn{client: client, name: name, ttl: o.TTL, step: o.TTL / 4}
	t.ctx, t.cancel = context.WithCancelCause(context.WithoutCancel(ctx))
	now := time.Now()
	t.renewed.Store(&now)
	if err := t.acquire(ctx, o.Holder); err != nil {
		t.Release()
		return nil, err
	}
	go t.expire()
	return t, nil
}

// Token is for a guard in another system: each later turn has a higher one.
func (t *Turn) Token() int64 { return t.token }

// Context ends when the lock is lost or released; context.Cause says why.
func (t *Turn) Context() context.Context { return t.ctx }

// Put is a Write of one key.
func (t *Turn) Put(ctx context.Context, key, value string) error {
	return t.Write(ctx, clientv3.OpPut(key, value))
}

// Delete is a Write that deletes one key.
func (t *Turn) Delete(ctx context.Context, key string) error {
	return t.Write(ctx, clientv3.OpDelete(key))
}

// Write applies all operations or none. Only a passing refusal is repeated.
func (t *Turn) Write(ctx context.Context, ops ...clientv3.Op) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, t.ttl)
	defer cancel()
	_, err := t.fenced(ctx, ops...)
	for began := time.Now(); is(passing, err) && !is(final, err) && time.Since(began) < t.ttl/2; {
		if pause(ctx, retryPause); ctx.Err() != nil {
			break
		}
		_, err = t.fenced(ctx, ops...)
	}
	switch {
	case err == nil || errors.Is(err, ErrLockLost):
		return err
	case !is(final, err) && !is(passing, err):
		return fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
	case strings.Contains(err.Error(), "palisade: unguarded"): // As after a restore.
		return t.end(rpctypes.ErrorDesc(err))
	}
	return err
}

// Release ends the turn. Without an answer in 3 s, its lease has to expire.
func (t *Turn) Release() {
	_ = t.end("it was released")
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.ctx), releaseTime)
	defer cancel()
	for ; t.lease != 0 && ctx.Err() == nil; pause(ctx, retryPause) {
		attempt, cancel := context.WithTimeout(ctx, releaseTime/2)
		_, err := t.client.Revoke(attempt, t.lease)
		cancel()
		if err == nil || is(final, err) || t.client.Ctx().Err() != nil {
			return
		}
	}
}

func (t *Turn) acquire(ctx context.Context, holder string) error {
	why := "the store did not answer"
	var trouble error
	for ctx.Err() == nil && t.ctx.Err() == nil {
		answer, err := t.enqueue(ctx, holder)
		switch {
		case errors.Is(err, rpctypes.ErrLeaseNotFound):
			return t.end("its lease has ended")
		case is(native, err):
			why = rpctypes.ErrorDesc(err)
			pause(ctx, retryPause)
		case errors.Is(err, ErrLockLost) || is(final, err):
			return err
		case err != nil:
			trouble = err
			pause(ctx, retryPause)
		case len(answer.Responses[1].GetResponseRange().Kvs) > 0:
			why = holderIn(answer)
			t.awaitDeletion(ctx, string(answer.Responses[1].GetResponseRange().Kvs[0].Key), answer)
		case t.left() > t.step:
			return context.Cause(t.ctx)
		default:
			why = "its lease was not renewed in time"
			pause(ctx, retryPause)
		}
		t.endIfSilent(slack)
	}
	if ctx.Err() == nil {
		return errors.Join(context.Cause(t.ctx), trouble)
	}
	return fmt.Errorf("%w on lock '%s': %s (%w)", ErrLockTimeout, t.name, why, ctx.Err())
}

// enqueue joins the queue, and reads its first key and the one before this turn's.
// It is safe to repeat: a second put keeps the key's create revision.
func (t *Turn) enqueue(ctx context.Context, holder string) (*clientv3.TxnResponse, error) {
	if t.lease == 0 {
		sent := time.Now()
		attempt, done := t.attempt(ctx)
		grant, err := t.client.Grant(attempt, int64(t.ttl/time.Second))
		done()
		if err != nil {
			return nil, err
		}
		t.lease, t.key = grant.ID, fmt.Sprintf("%s/%x", t.name, grant.ID)
		t.renewed.Store(&sent)
		go t.keep()
	}
	if t.token == 0 {
		attempt, done := t.attempt(ctx)
		put, err := t.client.Put(attempt, t.key, holder, clientv3.WithLease(t.lease), clientv3.WithPrevKV())
		done()
		if err != nil {
			return nil, err
		}
		if t.token = put.Header.Revision; put.PrevKv != nil {
			t.token = put.PrevKv.CreateRevision
		}
		go t.watchOwnKey()
	}
	ahead := append(clientv3.WithLastCreate(), clientv3.WithMaxCreateRev(t.token-1))
	return t.check(ctx, t.first(), clientv3.OpGet(t.name+"/", ahead...))
}

// attempt limits one call. It grows patient with a slow store, but leaves a node that hangs.
func (t *Turn) attempt(ctx context.Context) (_ context.Context, done func()) {
	began, patience := time.Now(), max(t.step, 2*time.Duration(t.lastTook.Load()))
	ctx, cancel := context.WithTimeout(ctx, min(patience, t.left()+slack))
	return ctx, func() {
		cancel()
		t.lastTook.Store(int64(time.Since(began)))
	}
}

// keep lets renewals overlap, because a node may be slow, or may hang.
func (t *Turn) keep() {
	for ; t.ctx.Err() == nil; pause(t.ctx, t.step/5) {
		if time.Since(*t.renewed.Load()) >= t.step {
			go t.renew()
		}
	}
}

func (t *Turn) renew() {
	sent := time.Now()
	// A release must not cancel a call: the client would log that as a failure.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.ctx), t.ttl)
	defer cancel()
	if _, err := t.client.KeepAliveOnce(ctx, t.lease); err == nil && sent.After(*t.renewed.Load()) {
		t.renewed.Store(&sent)
	}
}

// left has a margin: the store counts from a later moment, but its clock may be faster.
func (t *Turn) left() time.Duration { return t.ttl - t.ttl/100 - time.Since(*t.renewed.Load()) }

func (t *Turn) expire() {
	for ; t.ctx.Err() == nil; pause(t.ctx, t.left()) {
		t.endIfSilent(0)
	}
}

func (t *Turn) endIfSilent(slack time.Duration) {
	if t.left()+slack <= 0 {
		_ = t.end("no answer within its time to live")
	}
}

func (t *Turn) watchOwnKey() {
	for ctx := context.WithoutCancel(t.ctx); t.ctx.Err() == nil; {
		if answer, err := t.check(ctx); err == nil {
			t.awaitDeletion(ctx, t.key, answer)
		} else {
			pause(t.ctx, retryPause)
		}
	}
}

// awaitDeletion may return early. Callers read again, so a watch may break.
func (t *Turn) awaitDeletion(ctx context.Context, key string, seen *clientv3.TxnResponse) {
	ctx, cancel := context.WithTimeout(ctx, t.step)
	defer cancel()
	if answer := <-t.client.Watch(ctx, key, clientv3.WithRev(seen.Header.Revision+1)); len(answer.Events) == 0 {
		pause(ctx, retryPause)
	}
}

func (t *Turn) check(ctx context.Context, reads ...clientv3.Op) (*clientv3.TxnResponse, error) {
	ctx, done := t.attempt(ctx)
	defer done()
	return t.fenced(ctx, reads...)
}

func (t *Turn) fenced(ctx context.Context, ops ...clientv3.Op) (*clientv3.TxnResponse, error) {
	// Never read the proof from the store: it may be a successor's.
	proof := clientv3.Compare(clientv3.CreateRevision(t.key), "=", t.token)
	answer, err := t.client.Txn(ctx).If(proof).Then(ops...).Else(t.first()).Commit()
	if err == nil && !answer.Succeeded {
		return nil, t.end(holderIn(answer))
	}
	return answer, err
}

func (t *Turn) first() clientv3.Op { return clientv3.OpGet(t.name+"/", clientv3.WithFirstCreate()...) }

func (t *Turn) end(why string) error {
	err := fmt.Errorf("lock '%s' is %w: %s", t.name, ErrLockLost, why)
	t.cancel(err)
	return err
}

func holderIn(answer *clientv3.TxnResponse) string {
	keys := answer.Responses[0].GetResponseRange().Kvs
	if len(keys) == 0 {
		return "nobody holds it"
	}
	name := keys[0].Value
	if len(name) == 0 {
		name = keys[0].Key
	}
	return fmt.Sprintf("%s holds it with token %d", name, keys[0].CreateRevision)
}

func is(refusal *regexp.Regexp, err error) bool {
	code := status.Code(err)
	if known := (rpctypes.EtcdError{}); errors.As(err, &known) {
		code = known.Code()
	}
	return err != nil && refusal.MatchString(code.String()+": "+rpctypes.ErrorDesc(err))
}

func pause(ctx context.Context, length time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(length):
	}
}
