import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';

const API = 'sigs.k8s.io/gateway-api';
const VERSION = 'v1.6.3';
/** Compiling the clients of Kubernetes takes most of the time, so nothing is optimised. */
const FAST = "-gcflags='all=-N -l -dwarf=false' -ldflags='-s -w'";

/**
 * Builds the program `suite` in a folder. Returns the folder of the API's experimental definitions, which alone have `retry`, and an archive
 * with the echo servers under the names of the images that the suite's manifests ask for.
 */
export async function buildSuite(folder: string): Promise<{ readonly definitions: string; readonly image: string }> {
  const script = `export CGO_ENABLED=0
    source_of() { go list -m -f '{{.Dir}}' "$1"; }
    go mod init runner
    go get -t ${API}@${VERSION} ${API}/conformance@${VERSION} ${API}/conformance/echo-basic@${VERSION}
    go build ${FAST} -o . ${API}/conformance/echo-basic
    go test ${FAST} -vet=off -c -o suite ${API}/conformance
    go build ${FAST} -o client ${import.meta.dirname}/mesh-echo.go
    names=
    image() {
      for name in $(grep -rhoP "image: \\K\\S*/$1:\\S+" "$(source_of ${API}/conformance)"/{base,mesh,tests} | sort -u); do
        tar -c $2 | docker import -c "ENTRYPOINT [$3]" -c 'ENV PATH=/' -c 'USER 65532:65532' - "$name" >&2
        names+=" $name"
      done
    }
    image echo-basic echo-basic '"/echo-basic"'
    image echo-advanced client '"/client", "serve"'
    docker save --output image.tar $names
    docker rmi $names >&2
    source_of ${API}`;
  const { stdout } = await promisify(execFile)('bash', ['-euo', 'pipefail', '-c', script], { cwd: folder });
  return { definitions: join(stdout.trim(), 'config/crd/experimental'), image: join(folder, 'image.tar') };
}
