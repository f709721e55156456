// Answers each line of its input, as Worker.java describes.
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { Etcd3 } from 'etcd3';
import { lock, type Turn } from './fenced-lock.js';

const { WORKER_CA, WORKER_USER, WORKER_PASSWORD = '', WORKER_NAMESPACE = '' } = process.env;
const client = new Etcd3({
  hosts: process.argv[2]!.split(','),
  ...(WORKER_CA ? { credentials: { rootCertificate: readFileSync(WORKER_CA) } } : {}),
  ...(WORKER_USER ? { auth: { username: WORKER_USER, password: WORKER_PASSWORD } } : {}),
}).namespace(WORKER_NAMESPACE);
const turns = new Map<string, Turn>();
const KINDS: Record<string, string> = { LockLost: 'lost', LockTimeout: 'timeout', UnknownOutcome: 'unknown' };

async function run([holder = '', verb, a = '', b = '', c = '']: string[]): Promise<string> {
  if (verb === 'lock') {
    const turn = await lock(client, a, { ttl: Number(b), wait: Number(c), holder });
    turns.set(holder, turn);
    return `token ${turn.token}`;
  }
  const turn = turns.get(holder)!;
  if (verb === 'put') await turn.put(a, b);
  else if (verb === 'delete') await turn.delete(a);
  else if (verb === 'move') await turn.write(client.delete().key(a), client.put(b).value(c));
  else if (verb === 'release') await turn.release();
  else await sleep(Number(a) * 1000, null, { signal: turn.lost }).catch(() => turn.lost.throwIfAborted());
  return 'ok';
}

for await (const line of createInterface(process.stdin)) {
  console.log(await run(line.split(' ')).catch((e: Error) => `${KINDS[e.name] ?? 'error'} ${e.message}`));
}
