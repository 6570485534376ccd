import { messageOf } from '@lictor/base';
import {
  type EnvoyExtension,
  type ExtensionArguments,
  parseExtension,
  parseVersionConstraint,
  readExtensions,
  type WrittenExtension,
} from '@lictor/mesh/internal';
import { API_VERSION, type ProxySnapshot } from '@lictor/protocol/internal';
import { namedConfig, type Resources } from '../proto/index.ts';
import { applyLambda, findLambdaServices, LAMBDA, type LambdaService } from './aws-lambda.ts';
import { type EnvoyEnvironment, ExtensionContext } from './context.ts';
import { applyExtAuthz, statusOnError } from './ext-authz.ts';
import { editChains, insertHttpFilter } from './filters.ts';
import { applyOtelAccessLogging } from './otel-access-logging.ts';
import { applyPropertyOverride, compilePatch } from './property-override.ts';
import { applyWasm } from './wasm.ts';

/**
 * Applies the Lambda extensions of the services that a proxy calls, and then a sidecar's own extensions in their order.
 *
 * 1. An extension applies completely or not at all.
 * 2. No other extension of an upstream has an effect here, and none of an upstream can make the build fail (CVE-2023-2816).
 *
 * @throws Error when one of the sidecar's own extensions is `Required` and fails
 */
export function applyExtensions(built: Resources, snapshot: ProxySnapshot, environment: EnvoyEnvironment): Resources {
  const apply = (resources: Resources, written: WrittenExtension, lambda?: LambdaService): Resources => {
    const context = new ExtensionContext(resources, snapshot, written.Required && lambda === undefined);
    const subject = `${written.Name} of ${lambda?.service ?? snapshot.Service}`;
    const skip = (reason: string): Resources => ({
      ...resources,
      warnings: [...resources.warnings, `the extension ${subject} is skipped: ${reason}`],
    });
    try {
      const mismatch = findVersionMismatch(written, environment);
      if (mismatch !== undefined) return skip(mismatch);
      const extension = parseExtension(written);
      if (extension.name !== LAMBDA) return context.finish(applyOwn(context, extension));
      return lambda ? context.finish(applyLambda(context, extension.args, lambda, environment)) : resources;
    } catch (cause) {
      const message = messageOf(cause);
      if (context.isRequired) throw new Error(`the required extension ${subject} has failed: ${message}`, { cause });
      return skip(message);
    }
  };
  const own = snapshot.Registration?.Kind === 'connect-proxy' ? readExtensions(snapshot.Registration.Proxy.EnvoyExtensions) : [];
  const invoking = findLambdaServices(snapshot).reduce((resources, lambda) => apply(resources, lambda.extension, lambda), built);
  return own.reduce((resources, written) => apply(resources, written), invoking);
}

/**
 * Returns why an extension's version constraints exclude this proxy. A proxy of unknown version gets the extension, because skipping it
 * could skip an authorisation.
 */
function findVersionMismatch({ ConsulVersion, EnvoyVersion }: WrittenExtension, { envoyVersion }: EnvoyEnvironment): string | undefined {
  if (!parseVersionConstraint(ConsulVersion)(API_VERSION)) return `ConsulVersion "${ConsulVersion}" excludes ${API_VERSION}`;
  if (envoyVersion && !parseVersionConstraint(EnvoyVersion)(envoyVersion)) return `EnvoyVersion "${EnvoyVersion}" excludes ${envoyVersion}`;
  return undefined;
}

function applyOwn(context: ExtensionContext, { name, args }: Exclude<EnvoyExtension, { name: typeof LAMBDA }>): Partial<Resources> {
  switch (name) {
    case 'builtin/ext-authz':
      return applyExtAuthz(context, args);
    case 'builtin/lua':
      return applyLua(context, args);
    case 'builtin/otel-access-logging':
      return applyOtelAccessLogging(context, args);
    case 'builtin/property-override':
      return applyPropertyOverride(context, args);
    case 'builtin/wasm':
      return applyWasm(context, args);
  }
}

/** Checks the arguments that refer to Envoy's own types. @throws Error */
export function checkExtensionFields({ name, args }: EnvoyExtension): void {
  if (name === 'builtin/ext-authz') statusOnError(args.Config.StatusOnError);
  if (name === 'builtin/property-override') for (const patch of args.Patches) compilePatch(patch);
}

function applyLua({ resources }: ExtensionContext, { Listener, Script }: ExtensionArguments<'builtin/lua'>): Partial<Resources> {
  const filter = namedConfig('envoy.filters.http.lua', 'envoy.extensions.filters.http.lua.v3.Lua', {
    default_source_code: { inline_string: Script },
  });
  return editChains(resources, Listener || 'inbound', (filters) => insertHttpFilter(filters, filter));
}
