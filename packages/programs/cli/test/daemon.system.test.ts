/**
 * Runs a node in the background with Kafka's scripts: -daemon, its log files, SIGHUP after a rotation, and
 * kafka-server-stop.sh. A socket stands in for systemd.
 */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { existsSync, readFileSync, renameSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { until } from '../../../../tests/harness/eventually.ts';
import { needsLinux } from '../../../../tests/harness/platforms.ts';

const bin = join(dirname(fileURLToPath(import.meta.url)), '../../../..', 'bin');
const run = promisify(execFile);

/** Prints the messages for a service manager. */
const receiver = `
import socket, sys
s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
s.bind(sys.argv[1])
while True: print(s.recv(4096).decode().split('\\n')[0], flush=True)`;

test(
  'a daemon logs to server.log, opens it again on SIGHUP, notifies systemd, and stops by its ID',
  needsLinux,
  async (t) => {
    const directory = await mkdtemp(join(tmpdir(), 'daemon-'));
    t.after(() => rm(directory, { recursive: true }));
    const id = String(1_000_000 + process.pid);

    const properties = [
      'process.roles=broker,controller',
      'node.id = 1',
      'listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
      'controller.listener.names=CONTROLLER',
      'controller.quorum.bootstrap.servers=127.0.0.1:1',
      'log.dirs=data',
    ];
    const socket = join(directory, 'notify');
    const systemd = spawn('python3', ['-c', receiver, socket], { stdio: ['ignore', 'pipe', 'inherit'] });
    t.after(() => systemd.kill());

    let notified = '';
    systemd.stdout.on('data', (chunk: Buffer) => (notified += chunk.toString()));
    await until(() => existsSync(socket));
    const options = { cwd: directory, env: { ...process.env, LOG_DIR: 'logs', NOTIFY_SOCKET: socket } };
    const stop = (...args: string[]) =>
      run(join(bin, 'kafka-server-stop.sh'), args, options).catch((error: { stdout: string }) => error);
    t.after(() => stop(`--node-id=${id}`));
    await writeFile(join(directory, 'server.properties'), properties.join('\n'));

    const overrides = ['--override', `node.id=${id}`];
    await writeFile(join(directory, 'format.properties'), [...properties, `node.id=${id}`].join('\n'));
    const format = ['format', '--standalone', '-t', '5L6g3nShT-eMCtK--X86sw', '-c', 'format.properties'];
    await run(join(bin, 'kafka-storage.sh'), format, options);
    await run(join(bin, 'kafka-server-start.sh'), ['-daemon', 'server.properties', ...overrides], options);
    const log = join(directory, 'logs', 'server.log');
    const read = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');
    await until(() => read(log).includes('Kafka Server started'));

    assert.match(read(log), /accepting connections listeners=PLAINTEXT:\/\/127\.0\.0\.1:[1-9]/);
    const second = { ...options, env: { ...options.env, NOTIFY_SOCKET: '' } };
    await run(join(bin, 'kafka-server-start.sh'), ['-daemon', 'server.properties', ...overrides], second);
    // The reason of a failed start is in the same file.
    await until(() => read(log).includes('Exiting Kafka due to fatal exception'));
    assert.match(read(log), /Failed to acquire lock on file \.lock/);

    renameSync(log, `${log}.old`);
    await run(join(bin, 'kafka-server-stop.sh'), [`--node-id=${id}`], {
      ...options,
      env: { ...options.env, SIGNAL: 'HUP' },
    });
    await until(() => existsSync(log));
    assert.equal((await stop('--node-id=999999')).stdout, 'No kafka server to stop\n');
    await stop(`--node-id=${id}`);
    await until(() => read(log).includes('Kafka Server stopped'));
    assert.doesNotMatch(read(`${log}.old`), /signal/);
    assert.equal(read(join(directory, 'logs', 'kafkaServer.out')), '');
    await until(() => notified.includes('STOPPING'));
    assert.match(notified, /^STATUS=.*\nREADY=1\n(EXTEND.*\n)?STOPPING=1\n/);
  },
);
