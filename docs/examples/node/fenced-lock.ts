// A lock whose writes the store refuses once the lock is lost.
//
// Copy this file into your project. It needs Node 20 and the package etcd3 1.1.2.
//
//   const turn = await lock(client, 'locks/payroll');
//   try { await turn.put('payroll/today', '42 rows'); } finally { await turn.release(); }
//
// Each turn has a new lease and the key NAME/LEASE; the oldest key holds the lock.
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import * as etcd from 'etcd3';

const RETRY_MILLIS = 250;
const BRIEF_MILLIS = 3000; // The most for a release or a watch, and the least for a wait's calls.
const SLACK_MILLIS = 30_000; // A waiter holds nothing, so it may outlast its clock.
// Refusals, after which a wait ends or goes on. Any other call may have been applied,
// even with RESOURCE_EXHAUSTED: a client says that of a long answer.
const FINAL = new RegExp('^\\d+ (INVALID_ARGUMENT|NOT_FOUND|PERMISSION_DENIED|FAILED_PRECONDITION'
  + '|OUT_OF_RANGE|UNAUTHENTICATED|UNIMPLEMENTED|RESOURCE_EXHAUSTED: '
  + '(etcdserver: mvcc: database space|Attempted to send message|gRPC message exceeds))');
const PASSING = new RegExp('^\\d+ (RESOURCE_EXHAUSTED: (etcdserver|palisade): '
  + '|UNAVAILABLE: (etcdserver: no leader|palisade: '
  + '(.*; use another node|cannot check the login|too many)))');
// The store keeps a later turn for a waiter that asks again.
const NATIVE = /^\d+ FAILED_PRECONDITION: palisade: fenced: the native lock /;

/** The turn is over, and this write was not applied. Stop working. */
export class LockLost extends Error { override name = 'LockLost'; }
/** The wait was given up. */
export class LockTimeout extends Error { override name = 'LockTimeout'; }
/** The write may be applied, now or until the turn's key is deleted. */
export class UnknownOutcome extends Error { override name = 'UnknownOutcome'; }

/** Waits for the lock, and renews it until its release. Times are seconds. */
export async function lock(
  client: etcd.Namespace,
  name: string,
  { ttl = 10, wait = Infinity, holder = `${hostname()}:${process.pid}` } = {},
): Promise<Turn> {
  if (!name || !Number.isInteger(ttl) || ttl < 2) {
    throw new RangeError(
      `invalid lock '${name}' with ttl ${ttl}; expected a name, and 2 or more whole seconds`);
  }
  const turn = new Turn(client, name, ttl * 1000);
  try {
    await turn['acquire'](holder, wait * 1000);
  } catch (error) {
    await turn.release();
    throw error;
  }
  return turn;
}

export type { Turn };

/** One holding of a lock. It does not keep its process alive. */
class Turn {
  private readonly ended = new AbortController();
  /** Aborts when the lock is lost or released; its `reason` says why. */
  readonly lost: AbortSignal = this.ended.signal;
  private readonly client: etcd.Namespace;
  private readonly name: string;
  private readonly ttlMillis: number;
  private readonly stepMillis: number; // Between renewals.
  private readonly onEnd = new Set<() => void>(); // Open calls would keep the process alive.
  private lease = '';
  private key: Buffer = Buffer.alloc(0);
  private revision = 0;
  private renewedAt = performance.now();
  private trouble = '';
  private lastCallTook = 0;
  private callsEnd = Infinity;
  private slack = SLACK_MILLIS;

  constructor(client: etcd.Namespace, name: string, ttlMillis: number) {
    this.client = client;
    this.name = name;
    this.ttlMillis = ttlMillis;
    this.stepMillis = ttlMillis / 4;
  }

  /** For a guard in another system: each later turn has a higher one. */
  get token(): number {
    return this.revision;
  }

  put(key: string | Buffer, value: string | Buffer): Promise<void> {
    return this.write(this.client.put(key).value(value));
  }

  delete(key: string | Buffer): Promise<void> {
    return this.write(this.client.delete().key(key));
  }

  /** Applies all operations or none. Only a passing refusal is repeated. */
  async write(...ops: (etcd.PutBuilder | etcd.DeleteBuilder)[]): Promise<void> {
    const request = this.fenced(await Promise.all(ops.map((each) => each.op())));
    for (const began = performance.now(); ; await sleep(RETRY_MILLIS)) {
      const left = began + this.ttlMillis - performance.now();
      const answer = await this.send<etcd.ITxnResponse>('KV', 'txn', request, left).catch((cause: Error) => {
        if (!isFinal(cause) && !PASSING.test(cause.message)) {
          throw new UnknownOutcome(`the write may or may not be applied: ${cause.message}`, { cause });
        }
        if (!isFinal(cause) && performance.now() - began < this.ttlMillis / 2) return null;
        // As after a restore.
        throw cause.message.includes('palisade: unguarded') ? this.end(cause.message) : cause;
      });
      if (answer) return void this.proven(answer);
    }
  }

  /** Ends the turn. Without an answer in 3 s, its lease has to expire. */
  async release(): Promise<void> {
    this.end('it was released');
    const giveUp = performance.now() + BRIEF_MILLIS;
    while (this.lease && performance.now() < giveUp) {
      try {
        const millis = Math.min(giveUp - performance.now(), BRIEF_MILLIS / 2);
        await this.send('Lease', 'leaseRevoke', { ID: this.lease }, millis);
        return;
      } catch (error) {
        if (isFinal(error)) return;
        await sleep(RETRY_MILLIS);
      }
    }
  }

  private async acquire(holder: string, waitMillis: number): Promise<void> {
    const giveUp = performance.now() + waitMillis;
    this.callsEnd = performance.now() + Math.max(waitMillis, BRIEF_MILLIS);
    void this.keep();
    let native = '';
    while (!this.lost.aborted) {
      let why = 'its lease was not renewed in time';
      try {
        if (!this.token) await this.enqueue(holder);
        const answer = await this.check(this.queue('Ascend'), this.queue('Descend', this.token - 1));
        const ahead = answer.responses[1]?.response_range.kvs[0];
        if (ahead) {
          why = holderIn(answer);
          await this.awaitDeletion(ahead.key, answer, Math.min(this.stepMillis, giveUp - performance.now()));
        } else if (this.left() > this.stepMillis && !this.lost.aborted) {
          [this.callsEnd, this.slack] = [Infinity, 0];
          return;
        } else await sleep(RETRY_MILLIS);
      } catch (error) {
        if (error instanceof etcd.EtcdLeaseInvalidError) throw this.end('its lease has ended');
        const isNative = error instanceof Error && NATIVE.test(error.message);
        if (error instanceof LockLost || (isFinal(error) && !isNative)) throw error;
        if (isNative) native = error.message;
        // The end of the wait may cut the last attempt short.
        why = native && !this.token ? native : String(error);
        this.note(error);
        await sleep(RETRY_MILLIS);
      }
      if (performance.now() >= giveUp) throw new LockTimeout(`gave up on lock '${this.name}': ${why}`);
    }
    this.lost.throwIfAborted();
  }

  /** Safe to repeat: a second put keeps the key's create revision. */
  private async enqueue(holder: string): Promise<void> {
    if (!this.lease) {
      const [sent, TTL] = [performance.now(), this.ttlMillis / 1000];
      this.lease = (await this.attempt<etcd.ILeaseGrantResponse>('Lease', 'leaseGrant', { TTL })).ID;
      this.key = this.fullKey(`/${BigInt(this.lease).toString(16)}`);
      [this.renewedAt, this.trouble] = [sent, ''];
    }
    const put = { key: this.key, value: Buffer.from(holder), lease: this.lease, prev_kv: true };
    const answer = await this.attempt<etcd.IPutResponse>('KV', 'put', put);
    this.revision = Number(answer.prev_kv?.create_revision ?? answer.header.revision);
    void this.watchOwnKey();
  }

  /** Renewals overlap, because a node may be slow, or may hang. */
  private async keep(): Promise<void> {
    while (!this.lost.aborted && this.left() + this.slack > 0) {
      if (this.lease && performance.now() - this.renewedAt >= this.stepMillis) {
        this.renew().catch((error) => this.note(error));
      }
      await idle(Math.min(this.stepMillis / 5, this.left() + this.slack));
    }
    this.end(`no answer within its time to live${this.trouble}`);
  }

  private async renew(): Promise<void> {
    const sent = performance.now();
    const stream = await this.client.leaseClient.leaseKeepAlive(within(this.ttlMillis));
    const answer = await this.untilEnd(new Promise<etcd.ILeaseKeepAliveResponse>((resolve, reject) => {
      stream.on('data', resolve).on('error', reject).write({ ID: this.lease });
    })).finally(() => close(stream));
    if (Number(answer.TTL) > 0 && sent > this.renewedAt) [this.renewedAt, this.trouble] = [sent, ''];
  }

  /** A watch keeps the process alive, so those of all turns pause at the same moments. */
  private async watchOwnKey(): Promise<void> {
    while (!this.lost.aborted) {
      try {
        const answer = await this.check();
        const untilPause = BRIEF_MILLIS - performance.now() % BRIEF_MILLIS;
        if (await this.awaitDeletion(this.key, answer, untilPause)) continue;
      } catch (error) {
        this.note(error);
      }
      await idle(RETRY_MILLIS);
    }
  }

  /** Whether the key has changed in time. Callers read again, so a watch may break. */
  private async awaitDeletion(key: Buffer, seen: etcd.ITxnResponse, millis: number): Promise<boolean> {
    const stream = await this.client.watchClient.watch();
    let timer: NodeJS.Timeout | undefined;
    return this.untilEnd(new Promise<boolean>((resolve, reject) => {
      timer = setTimeout(resolve, Math.max(0, millis), false);
      stream.on('error', reject).on('data', (answer) => {
        if (answer.events.length > 0) resolve(true);
        if (answer.canceled) reject(new Error(`watch canceled: ${answer.cancel_reason}`));
      }).write({ create_request: { key, start_revision: Number(seen.header.revision) + 1 } });
    })).finally(() => {
      clearTimeout(timer);
      close(stream);
    });
  }

  /** Grows patient with a slow store, but leaves a node that hangs. */
  private attempt<T>(service: 'KV' | 'Lease', method: string, request: object): Promise<T> {
    const began = performance.now();
    const millis = Math.min(Math.max(this.stepMillis, 2 * this.lastCallTook), this.callsEnd - began);
    const over = new AbortController();
    return this.untilEnd(this.send<T>(service, method, request, millis, over.signal)).finally(() => {
      over.abort();
      this.lastCallTook = performance.now() - began;
    });
  }

  private untilEnd<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const stop = () => reject(this.lost.reason as LockLost);
      this.onEnd.add(stop);
      void work.then(resolve, reject).finally(() => this.onEnd.delete(stop));
      if (this.lost.aborted) stop();
    });
  }

  /**
   * The client's own methods repeat a call that had no answer, which may apply a write twice.
   * They also hang for ever if the login has expired while the client's circuit breaker was open.
   */
  private async send<T>(
    service: 'KV' | 'Lease', method: string, request: object, millis: number, over?: AbortSignal,
  ): Promise<T> {
    const pool = this.client['pool'];
    const login = pool['authenticator'] as { getMetadata(): Promise<unknown>; invalidateMetadata(): void };
    for (const options = within(millis); ; await sleep(RETRY_MILLIS)) {
      let isSent = false;
      try {
        over?.throwIfAborted();
        await awaitLogin(login.getMetadata(), options.deadline);
        return await pool.withConnection(service, async ({ client, metadata }) => {
          await promisify(client.waitForReady.bind(client))(Date.now() + RETRY_MILLIS);
          over?.throwIfAborted();
          isSent = true;
          const start = Reflect.get(client, method) as (...args: unknown[]) => { cancel(): void };
          return new Promise<T>((resolve, reject) => {
            const call = start.call(client, request, metadata, options,
              (error: Error | null, answer: T) => error ? reject(error) : resolve(answer));
            over?.addEventListener('abort', () => call.cancel());
          });
        });
      } catch (error) {
        if (error instanceof etcd.EtcdInvalidAuthTokenError) login.invalidateMetadata();
        else if (isSent || isFinal(error) || over?.aborted || Date.now() >= options.deadline) throw error;
      }
    }
  }

  private fenced(success: etcd.IRequestOp[]): etcd.ITxnRequest {
    // Never read the proof from the store: it may be a successor's.
    const proof: etcd.ICompare = { key: this.key, target: 'Create', create_revision: this.token };
    return { compare: [proof], success, failure: [this.queue('Ascend')] };
  }

  private async check(...reads: etcd.IRequestOp[]): Promise<etcd.ITxnResponse> {
    return this.proven(await this.attempt('KV', 'txn', this.fenced(reads)));
  }

  private proven(answer: etcd.ITxnResponse): etcd.ITxnResponse {
    if (!answer.succeeded) throw this.end(holderIn(answer));
    return answer;
  }

  private queue(sort_order: 'Ascend' | 'Descend', max_create_revision = 0): etcd.IRequestOp {
    const keys = { key: this.fullKey('/'), range_end: this.fullKey('0'), max_create_revision };
    return { request_range: { ...keys, sort_target: 'Create', sort_order, limit: 1 } };
  }

  private fullKey(suffix: string): Buffer {
    return Buffer.concat([this.client.prefix, Buffer.from(this.name + suffix)]);
  }

  private note(error: unknown): void {
    this.trouble ||= ` (${String(error)})`; // Later errors name only the circuit breaker.
  }

  /** The store counts from a later moment, but its clock may be faster. */
  private left(): number {
    return this.renewedAt + this.ttlMillis * 0.99 - performance.now();
  }

  private end(why: string): LockLost {
    const error = new LockLost(`lock '${this.name}' is lost, stop working: ${why}`);
    this.ended.abort(error);
    this.onEnd.forEach((stop) => stop());
    return error;
  }
}

const isFinal = (error: unknown) =>
  error instanceof etcd.ClientClosedError || (error instanceof Error && FINAL.test(error.message));
const within = (millis: number) => ({ deadline: Date.now() + millis });
const idle = (millis: number) => sleep(millis, null, { ref: false });

function close(stream: { end(): void; cancel(): void }): void {
  stream.end(); // Otherwise the client counts the cancellation as a failure of the node.
  stream.cancel();
}

/** The client's logins have no deadline of their own. */
function awaitLogin(login: Promise<unknown>, deadline: number): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error('no answer to the login')), Math.max(0, deadline - Date.now()));
    void login.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

function holderIn(answer: etcd.ITxnResponse): string {
  const first = answer.responses[0]?.response_range.kvs[0];
  if (!first) return 'nobody holds it';
  return `${String(first.value) || String(first.key)} holds it with token ${first.create_revision}`;
}
