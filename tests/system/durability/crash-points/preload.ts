/**
 * Counts the calls of node:fs that modify a node's log directories, in all of its threads, and causes a fault at one of
 * them. Loaded with `--import`.
 *
 * Calls that consist of several system calls, such as writing a whole file or removing a directory, are split, so that
 * a fault can happen between them. Modifying functions that are not counted yet throw an error, as a reminder to add
 * them here.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { canHappen, type FaultKind, type FaultOrder, isCrash, type Operation, ORDER_VARIABLE } from './fault.ts';

const order = JSON.parse(process.env[ORDER_VARIABLE] ?? 'null') as FaultOrder | null;
const platform = { ...fs, rm: fs.promises.rm };

/** The number of calls, and 1 after the fault has happened. Shared by all threads of the process. */
const shared = sharedState();

function sharedState(): Int32Array {
  const known = getEnvironmentData(ORDER_VARIABLE) as unknown;
  if (known instanceof SharedArrayBuffer) return new Int32Array(known);
  const state = new Int32Array(new SharedArrayBuffer(8));
  setEnvironmentData(ORDER_VARIABLE, state.buffer as unknown as string);
  return state;
}

function install({ directory, trace, fault }: FaultOrder): void {
  const traceFile = platform.openSync(trace, 'a');
  const earlier = platform.readFileSync(trace, 'utf8');
  // The processes of one run share a numbering.
  Atomics.compareExchange(shared, 0, 0, earlier.split('\n').filter((line) => /^\d/.test(line)).length);
  Atomics.compareExchange(shared, 1, 0, Number(earlier.includes('fault')));
  const paths = new Map<number, string>();
  const isCounted = (path: unknown): path is string =>
    typeof path === 'string' && path.startsWith(`${directory}/`) && !path.endsWith('/.skarab_ballast');

  /** Counts a call and returns the fault that must happen at it, if any. */
  const count = (operation: Operation, path: string): FaultKind | undefined => {
    const number = Atomics.add(shared, 0, 1) + 1;
    let line = `${number} ${operation} ${path.slice(directory.length + 1)}\n`;
    const isNow = fault !== undefined && number >= fault.number && canHappen(fault.kind, operation);
    const happens = isNow && Atomics.compareExchange(shared, 1, 0, 1) === 0;
    if (happens) line += `fault ${fault.kind}\n`;
    platform.writeSync(traceFile, line);
    return happens ? fault.kind : undefined;
  };

  const crash = (): never => {
    process.kill(process.pid, 'SIGKILL');
    for (;;) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  };

  const failure = (kind: FaultKind, operation: Operation, path: string): NodeJS.ErrnoException => {
    const text = kind === 'EIO' ? 'i/o error' : 'no space left on device';
    return Object.assign(new Error(`${kind}: ${text}, ${operation} '${path}'`), {
      code: kind,
      syscall: operation,
      path,
    });
  };

  /** A call for a missing file changes nothing, so it is not counted. */
  const countedIfPresent = <Result>(operation: Operation, path: string, call: () => Result): Result =>
    platform.existsSync(path) ? counted(operation, path, call) : call();

  const counted = <Result>(operation: Operation, path: unknown, call: () => Result): Result => {
    if (!isCounted(path)) return call();
    const kind = count(operation, path);
    if (kind === undefined) return call();
    if (kind === 'before') crash();
    if (!isCrash(kind)) throw failure(kind, operation, path);
    call();
    return crash();
  };

  /** `write` writes the first `size` bytes and returns how many it wrote. */
  const written = (fd: number, size: number, write: (size: number) => number): number => {
    const path = paths.get(fd);
    if (path === undefined) return write(size);
    const kind = count('write', path);
    if (kind !== 'torn' && kind !== 'short') {
      if (kind === undefined) return write(size);
      if (kind === 'before') crash();
      if (!isCrash(kind)) throw failure(kind, 'write', path);
      write(size);
      return crash();
    }
    const done = write(Math.ceil(size / 2));
    return kind === 'short' ? done : crash();
  };

  const openSync: typeof fs.openSync = (path, flags, mode) => {
    const { O_WRONLY, O_RDWR } = fs.constants;
    const mayWrite = typeof flags === 'number' ? (flags & (O_WRONLY | O_RDWR)) !== 0 : !/^rs?$/.test(flags ?? 'r');
    if (!mayWrite && !isCounted(path)) return platform.openSync(path, flags, mode);
    const open = (): number => platform.openSync(path, flags, mode);
    const fd = mayWrite ? counted('open', path, open) : open();
    if (isCounted(path)) paths.set(fd, path);
    return fd;
  };

  const writeSync = (fd: number, bytes: Uint8Array | string, offset = 0, length?: number, position?: number | null) => {
    if (typeof bytes === 'string') return writeSync(fd, Buffer.from(bytes));
    return written(fd, length ?? bytes.length - offset, (size) =>
      platform.writeSync(fd, bytes, offset, size, position),
    );
  };

  const writevSync = (fd: number, chunks: readonly Uint8Array[], position?: number): number => {
    const total = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
    return written(fd, total, (size) =>
      size === total
        ? platform.writevSync(fd, chunks, position)
        : platform.writeSync(fd, Buffer.concat(chunks), 0, size, position),
    );
  };

  const writeFileSync = (target: string | number, bytes: Uint8Array): void => {
    if (typeof target !== 'number' && !isCounted(target)) {
      platform.writeFileSync(target, bytes);
      return;
    }
    const fd = typeof target === 'number' ? target : openSync(target, 'w');
    try {
      for (let done = 0; done < bytes.length; ) done += writeSync(fd, bytes, done);
    } finally {
      if (typeof target !== 'number') closeSync(fd);
    }
  };

  const closeSync = (fd: number): void => {
    paths.delete(fd);
    platform.closeSync(fd);
  };

  type Done = (error: NodeJS.ErrnoException | null) => void;
  const sync = (call: (fd: number, done: Done) => void) => (fd: number, done: Done) => {
    const path = paths.get(fd);
    const kind = path === undefined ? undefined : count('sync', path);
    if (kind === 'before') crash();
    if (kind === undefined) call(fd, done);
    else if (isCrash(kind)) call(fd, crash);
    else setImmediate(done, failure(kind, 'sync', path ?? ''));
  };

  const remove = (path: string): void => {
    const status = platform.lstatSync(path, { throwIfNoEntry: false });
    if (status === undefined) return;
    if (!status.isDirectory()) {
      counted('unlink', path, () => platform.unlinkSync(path));
      return;
    }
    for (const name of platform.readdirSync(path)) remove(`${path}/${name}`);
    counted('rmdir', path, () => platform.rmdirSync(path));
  };

  const blocking = {
    openSync,
    closeSync,
    writeSync,
    writevSync,
    writeFileSync,
    ftruncateSync: (fd: number, size: number) =>
      counted('truncate', paths.get(fd), () => platform.ftruncateSync(fd, size)),
    renameSync: (from: string, to: string) => countedIfPresent('rename', from, () => platform.renameSync(from, to)),
    unlinkSync: (path: string) => countedIfPresent('unlink', path, () => platform.unlinkSync(path)),
    mkdirSync: (path: string, options: fs.MakeDirectoryOptions) =>
      platform.existsSync(path)
        ? platform.mkdirSync(path, options)
        : counted('mkdir', path, () => platform.mkdirSync(path, options)),
    utimesSync: (path: string, accessed: number, modified: number) =>
      counted('utimes', path, () => platform.utimesSync(path, accessed, modified)),
  };

  const isWatched = (target: unknown): boolean => isCounted(target) || paths.has(target as number);
  const pooled = (['open', 'writev', 'ftruncate', 'rename', 'unlink', 'mkdir', 'utimes'] as const).map((name) => [
    name,
    inLaterTurn(blocking[`${name}Sync`] as Call, platform[name] as Call, isWatched),
  ]);

  replace(fs, isCounted, {
    ...blocking,
    ...Object.fromEntries(pooled),
    close: (fd: number, done?: Done) => {
      paths.delete(fd);
      platform.close(fd, done);
    },
    fsync: sync(platform.fsync),
    fdatasync: sync(platform.fdatasync),
  });

  replace(fs.promises, isCounted, {
    rm: async (path: string, options: fs.RmOptions) => (isCounted(path) ? remove(path) : platform.rm(path, options)),
  });
  syncBuiltinESMExports();
}

type Call = (...args: unknown[]) => unknown;

/** Replaces a function with a callback: for a watched path or descriptor, it runs its counted blocking form later. */
function inLaterTurn(blocking: Call, original: Call, isWatched: (target: unknown) => boolean): Call {
  return (...args) => {
    if (!isWatched(args[0])) return original(...args);
    const done = args.pop() as Call;
    return setImmediate(() => Promise.try(blocking, ...args).then((result) => done(null, result), done));
  };
}

/** Functions that modify files by path. */
const UNCOUNTED =
  /^(appendFile|copyFile|cp|link|symlink|truncate|rmdir|rm|mkdtemp|lutimes|open|write|writev|writeFile|rename|unlink|mkdir|utimes)(Sync)?$/;

function replace(functions: object, isCounted: (path: unknown) => boolean, by: object): void {
  for (const [name, call] of Object.entries(functions)) {
    if (!UNCOUNTED.test(name)) continue;
    const refuse = (...args: unknown[]): unknown => {
      if (isCounted(args[0]))
        throw new Error(`fs.${name} is not counted yet; add it to tests/system/durability/crash-points/preload.ts`);
      return (call as (...all: unknown[]) => unknown)(...args);
    };
    Object.assign(functions, { [name]: refuse });
  }
  Object.assign(functions, by);
}

if (order !== null) install(order);
