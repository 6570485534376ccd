/** The gate packs this machine's archive. The deep run makes every artifact, and then again from the sources in another folder. */
import { existsSync, globSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AGENT_PORTS, IS_DEEP, portFlags } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { imageBase } from '../compose/support/engine.ts';
import { BIN } from '../support/control-plane.ts';
import { freePorts, missingPrograms, ROOT, run, TestProcess } from '../support/process.ts';

interface Sbom {
  readonly components: readonly { readonly name: string; readonly version: string }[];
}

const { version: VERSION } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { version: string };
const RELEASE = join(ROOT, 'scripts/release.mjs');
const HELM = join(BIN, 'helm');
const PLATFORM = `${process.platform}-${process.arch}`;
const NOTICES = ['LICENSE', 'THIRD-PARTY-LICENSES.txt', 'sbom.cdx.json'];
const BUILD_TIMEOUT_MS = 900_000;

const makesAll = IS_DEEP && missingPrograms('go', 'docker', 'rpm', 'dpkg-deb', 'file', HELM).length === 0;
const folder = mkdtempSync(join(tmpdir(), 'lictor artifacts '));
const out = join(folder, 'out');
const unpacked = (platform = PLATFORM): string => join(folder, `lictor-${VERSION}-${platform}`);
const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');

/** Runs a script in the test's folder, and returns its output. */
async function sh(script: string, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run('bash', ['-eo', 'pipefail', '-c', script, 'bash', ...args], { cwd: folder });
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

beforeAll(async () => {
  const selection = makesAll ? [] : ['--only', 'archive'];
  await sh('env "$@"', `BASE=${makesAll ? imageBase() : ''}`, process.execPath, RELEASE, '--from', ROOT, '--out', 'out', ...selection);
  await sh(`for archive in out/lictor-${VERSION}-*.tar.gz; do tar -xzf "$archive"; done`);
}, BUILD_TIMEOUT_MS);

afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('npm run release', () => {
  it('makes an archive whose agent writes to a disk and serves the web UI, without Node on the PATH', async () => {
    await sh('mkdir path && ln -s "$(command -v readlink)" "$(command -v uname)" path');
    const lictor = join(folder, 'path/lictor');
    symlinkSync(join(unpacked(), 'bin/lictor'), lictor);
    const ports = await freePorts(AGENT_PORTS.length);
    const address = `http://127.0.0.1:${ports[0]}`;
    const options = { cwd: folder, env: { PATH: join(folder, 'path'), HOME: folder, LICTOR_NODE: '', CONSUL_HTTP_ADDR: address } };
    const flags = ['-server', '-bootstrap', '-ui', '-bind=127.0.0.1', '-data-dir=data', '-grpc-tls-port=-1', ...portFlags(ports)];
    const agent = new TestProcess(lictor, ['agent', ...flags], options);
    onTestFinished(async () => void (await agent.stop()));
    await agent.waitFor(/agent running!/);

    await expect.poll(() => run(lictor, ['kv', 'put', 'colour', 'green'], options)).toMatchObject({ code: 0 });
    expect((await run(lictor, ['kv', 'get', 'colour'], options)).stdout).toBe('green\n');
    expect(globSync('data/**/MANIFEST-*', { cwd: folder })).not.toEqual([]);
    expect(await (await fetch(`${address}/ui/`)).text()).toContain('<!doctype html>');
  });

  it('lists what is bundled with its licence, and none of the tools', () => {
    const sbom = JSON.parse(read(out, 'sbom.cdx.json')) as Sbom;
    const names = sbom.components.map(({ name }) => name);
    const licenses = read(out, 'THIRD-PARTY-LICENSES.txt');
    expect(sbom).toMatchObject({ bomFormat: 'CycloneDX', metadata: { component: { name: 'lictor', version: VERSION } } });
    for (const name of ['node', '@grpc/grpc-js', 're2js', 'leveldb', 'snappy', 'preact', '@fontsource-variable/inter'])
      expect(names).toContain(name);
    for (const name of ['vitest', 'typescript', 'light-my-request', '@lictor/base']) expect(names).not.toContain(name);
    for (const { name, version } of sbom.components) expect(licenses).toContain(`===== ${name} ${version} (`);
    for (const text of ['Node.js contributors', 'The LevelDB Authors', 'SIL OPEN FONT LICENSE', 'Buf Technologies'])
      expect(licenses).toContain(text);
    for (const name of NOTICES) expect(read(unpacked(), name)).toBe(read(out, name));
  });

  it('writes the checksum of every file', async () => {
    const files = readdirSync(out).filter((name) => name !== 'SHA256SUMS');
    expect(await sh('cd out && sha256sum --check SHA256SUMS')).toBe(
      files
        .sort()
        .map((name) => `${name}: OK\n`)
        .join(''),
    );
  });

  it('refuses a Node that is not the one of the lockfile, and writes nothing', async () => {
    const cache = join(folder, 'cache');
    mkdirSync(join(cache, 'node'), { recursive: true });
    writeFileSync(join(cache, `node/node-linux-arm64-${process.versions.node}.tgz`), 'damaged');
    const args = [RELEASE, '--from', ROOT, '--only=archive', '--platform=linux-arm64', '--out=refused'];
    const { code, stderr } = await run(process.execPath, args, { cwd: folder, env: { LICTOR_CACHE: cache } });
    expect(stderr).toContain('does not have the checksum of node-linux-arm64');
    expect([code, existsSync(join(folder, 'refused'))]).toEqual([1, false]);
  });

  it.each([
    ['--only=msi', '--only: "msi" is not one of'],
    ['--only=deb --platform=darwin-x64', 'needs a --platform of Linux'],
    ['--from=.', 'is not a built clone'],
  ])('refuses %s', async (flags, message) => {
    const finished = await run(process.execPath, [RELEASE, ...flags.split(' ')], { cwd: folder });
    expect(finished).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
  });
});

describe.runIf(makesAll)('a whole release', () => {
  it.each([
    ['linux-x64', /ELF.*x86-64/],
    ['linux-arm64', /ELF.*aarch64/],
    ['darwin-x64', /Mach-O.*x86_64/],
    ['darwin-arm64', /Mach-O.*arm64/],
  ])('has one Node and one addon for %s', async (platform, format) => {
    const binaries = globSync(['**/bin/node', '**/*.node'], { cwd: unpacked(platform) });
    expect(binaries).toHaveLength(2);
    for (const binary of binaries) expect(await sh('file --brief "$1"', join(unpacked(platform), binary))).toMatch(format);
  });

  it.each([
    ['linux-x64', 'amd64', 'x86_64'],
    ['linux-arm64', 'arm64', 'aarch64'],
  ])('has the files of the archive for %s in its deb and its rpm', async (platform, debian, redHat) => {
    const [deb, rpm] = [`out/lictor_${VERSION}_${debian}.deb`, `out/lictor-${VERSION}-1.${redHat}.rpm`];
    const query = (...args: string[]): Promise<string> => sh('rpm --dbpath "$PWD/rpmdb" --query --package "$@"', rpm, ...args);
    await sh(`dpkg-deb --extract ${deb} ${debian} && diff -r --exclude=systemd ${debian}/usr/lib/lictor/package "$1"`, unpacked(platform));
    expect(read(folder, debian, 'usr/lib/systemd/system/lictor.service')).toContain('\nExecStart=/usr/bin/lictor agent');

    const inDeb = await sh(`cd ${debian} && find . -type f -exec sha256sum {} +`);
    const inRpm = await query('--queryformat', '[%{FILEDIGESTS}  .%{FILENAMES}\n]');
    expect(new Set(inRpm.match(/^\w.*/gm))).toEqual(new Set(inDeb.match(/^\w.*/gm)));
    expect(await query('--queryformat', '%{ARCH}')).toBe(redHat);
    expect(await query('--requires')).toContain('libatomic.so.1');
    expect(await query('--scripts')).toContain(read(ROOT, 'deploy/packaging/postinstall.sh'));
  });

  it('has an image that runs, and a chart that names it', async () => {
    expect(await sh(`docker load --input out/lictor-image-${VERSION}.tar.gz`)).toContain(`lictor:${VERSION}`);
    expect(await sh(`docker run --rm --network=none lictor:${VERSION} version`)).toContain(VERSION);
    expect(await sh(`"$1" template lictor out/lictor-chart-${VERSION}.tgz`, HELM)).toContain(`lictor:${VERSION}`);
  });

  it('has the command and the libraries for npm', async () => {
    expect(await sh(`tar -xzf out/lictor-${VERSION}.tgz && package/packages/cli/bin/lictor version`)).toContain(VERSION);
    expect(await sh(`tar -xzOf out/lictor-sdk-${VERSION}.tgz package/package.json package/dist/index.js`)).not.toContain('workspace:');
  });

  it('has the same checksums, but for the image, when it is built in another folder, time zone and umask', async () => {
    await sh(
      `umask 077 && mkdir clone && cd clone
       git -C "$1" ls-files -z --cached --others --exclude-standard | tar -C "$1" --null -T - -c | tar -xm --no-same-permissions
       SOURCE_DATE_EPOCH=$(git -C "$1" log -1 --format=%ct) TZ=Asia/Tokyo BASE=$2 node scripts/release.mjs`,
      ROOT,
      imageBase(),
    );
    const checksumsIn = (release: string): string => read(release, 'SHA256SUMS').replace(/^\w+(?= {2}lictor-image-)/m, '');
    const hint = 'packages/*/dist must not have the output of deleted sources';
    expect(checksumsIn(join(folder, 'clone/release')), hint).toBe(checksumsIn(out));
  });
});
