import { closeSync, fstatSync, fsyncSync, mkdirSync, openSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { Script } from 'node:vm';
import { hashText } from '@lictor/base';

/** The file of a script begins with this, as a line of JSON. */
interface Header {
  /** Identifies the script's text. V8 itself checks its version and its flags, but of the text only the length. */
  readonly stamp: string;
  /** The uses of the script whose functions the file has. */
  readonly uses: readonly string[];
}

interface Entry extends Header {
  readonly script: Script;
  readonly file: string;
}

const WRITABLE_BY_OTHERS = 0o022;

/**
 * Returns the folder for compiled code, or undefined when it is switched off or the user has no home. The default is never the shared
 * temporary folder, because the files are executed.
 */
export function codeCacheFolder(env: NodeJS.ProcessEnv): string | undefined {
  if (env.NODE_DISABLE_COMPILE_CACHE) return undefined;
  try {
    const caches = (): string => env.XDG_CACHE_HOME || join(env.HOME || process.getBuiltinModule('node:os').homedir(), '.cache');
    const root = env.NODE_COMPILE_CACHE || join(caches(), 'lictor', 'compile');
    return join(root, `lictor-${process.version}-${process.arch}-${process.geteuid?.() ?? 0}`);
  } catch {
    return undefined;
  }
}

/**
 * Keeps the bytecode of scripts in a folder, with that of all functions that have run. It holds no values of the program. A file that cannot
 * be read, trusted or written only makes a start slower.
 */
export class CodeCache {
  readonly #folder: string;
  readonly #entries: Entry[] = [];
  #suffix = '';

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** @throws Error when the script itself cannot be read or compiled */
  compile(filename: string): Script {
    // The time of the last status change is used, because installers and `cp -p` set the time of modification.
    const { ino, size, ctimeMs } = statSync(filename);
    const stamp = `${ino} ${size} ${ctimeMs}`;
    // The hash keeps the files of several installations apart.
    const file = join(this.#folder, `${basename(filename)}-${hashText(filename).toString(16)}${this.#suffix}`);
    const found = readCode(file, stamp);
    const script = new Script(readFileSync(filename, 'utf8'), { filename, cachedData: found?.code });
    this.#entries.push({ script, file, stamp, uses: found === undefined || script.cachedDataRejected === true ? [] : found.uses });
    return script;
  }

  /**
   * Gives the scripts that are compiled from now on files of their own. An agent changes a flag of V8 once it has started, and V8 refuses code
   * that was compiled under other flags. Agents that load one script early and late would otherwise replace each other's file.
   */
  endStart(): void {
    this.#suffix = '-late';
  }

  /**
   * Writes the code of the scripts that were compiled since the last call, unless their files have it already. A file gains the functions of
   * each new use, so that the first command of an installation does not decide how fast the others start.
   * @param use names what the scripts have done, such as `kv`
   */
  save(use: string): void {
    for (const entry of this.#entries.splice(0).filter(({ uses }) => !uses.includes(use))) {
      try {
        mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
        writeCode({ ...entry, uses: [...entry.uses, use] });
      } catch {
        // The home may be read-only or full.
      }
    }
  }
}

function readCode(file: string, stamp: string): (Header & { readonly code: Buffer }) | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(file, 'r');
    if (!isPrivate(descriptor)) return undefined;
    const bytes = readFileSync(descriptor);
    const codeStart = bytes.indexOf('\n') + 1;
    const header = JSON.parse(bytes.toString('utf8', 0, codeStart)) as Header;
    return header.stamp === stamp ? { ...header, code: bytes.subarray(codeStart) } : undefined;
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/** Whether only this user can have written the file. Windows has no such bits, and protects the user's profile itself. */
function isPrivate(descriptor: number): boolean {
  const { uid, mode } = fstatSync(descriptor);
  return process.geteuid === undefined || (uid === process.geteuid() && (mode & WRITABLE_BY_OTHERS) === 0);
}

/** The file gets its name only when all of it is on the disk, because V8 does not verify the code that it is given. */
function writeCode({ script, file, ...header }: Entry): void {
  const unfinished = `${file}.${process.pid}`;
  const descriptor = openSync(unfinished, 'wx', 0o600);
  try {
    writeFileSync(descriptor, Buffer.concat([encodeHeader(header), script.createCachedData()]));
    fsyncSync(descriptor);
    renameSync(unfinished, file);
  } catch (error) {
    rmSync(unfinished, { force: true });
    throw error;
  } finally {
    closeSync(descriptor);
  }
}

/** The header is padded, because V8 copies code that does not begin at a multiple of 8 bytes. */
function encodeHeader(header: Header): Buffer {
  const json = JSON.stringify(header);
  return Buffer.from(`${json}${' '.repeat(7 - (Buffer.byteLength(json) % 8))}\n`);
}
