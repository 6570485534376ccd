import { boolean, integer, object, oneOf, record, string, unknown } from '@lictor/protocol/internal';
import {
  extensionGrpcService,
  extensionRetries,
  extensionTarget,
  hasTarget,
  headerValues,
  proxyType,
  serviceReference,
  shortDuration,
  shortList,
  trafficDirection,
  unsigned32,
  withRules,
} from './parts.ts';

/** The pattern is strict because the ARN's region becomes part of a host name. */
const LAMBDA_ARN = /^arn:aws[a-z-]*:lambda:[a-z]+(?:-[a-z]+){1,3}-\d+:\d+:function:[\w.:$-]{1,256}$/;

const lua = withRules(object({ ProxyType: proxyType, Listener: trafficDirection, Script: string() }), ({ Listener, Script }) => [
  [Script !== '', 'missing Script value'],
  [Listener !== '', 'Listener must be "inbound" or "outbound"'],
]);

const lambda = withRules(object({ ARN: string(), PayloadPassthrough: boolean(), InvocationMode: string() }), ({ ARN, InvocationMode }) => [
  [ARN !== '', 'ARN is required'],
  [LAMBDA_ARN.test(ARN), 'ARN must have the form arn:aws:lambda:REGION:ACCOUNT:function:NAME'],
  [/^(?:a?synchronous)?$/i.test(InvocationMode), 'InvocationMode must be "synchronous" or "asynchronous"'],
]);

const headerPatterns = shortList(
  withRules(
    object({ Contains: string(), Exact: string(), Prefix: string(), SafeRegex: string(), Suffix: string(), IgnoreCase: boolean() }),
    ({ Contains, Exact, Prefix, SafeRegex, Suffix }) => [
      [
        [Contains, Exact, Prefix, SafeRegex, Suffix].filter(Boolean).length === 1,
        'exactly one of Contains, Exact, Prefix, SafeRegex or Suffix must be set',
      ],
    ],
  ),
);

const extAuthz = withRules(
  object({
    ProxyType: proxyType,
    ListenerType: trafficDirection,
    InsertOptions: object({
      Location: oneOf('', 'First', 'Last', 'BeforeFirstMatch', 'AfterFirstMatch', 'BeforeLastMatch', 'AfterLastMatch'),
      FilterName: string(),
    }),
    Config: object({
      GrpcService: extensionGrpcService,
      HttpService: object({
        Target: extensionTarget,
        PathPrefix: string(),
        AuthorizationRequest: object({ AllowedHeaders: headerPatterns, HeadersToAdd: headerValues }),
        AuthorizationResponse: object({
          AllowedUpstreamHeaders: headerPatterns,
          AllowedUpstreamHeadersToAppend: headerPatterns,
          AllowedClientHeaders: headerPatterns,
          AllowedClientHeadersOnSuccess: headerPatterns,
          DynamicMetadataFromHeaders: headerPatterns,
        }),
      }),
      BootstrapMetadataLabelsKey: string(),
      ClearRouteCache: boolean(),
      IncludePeerCertificate: boolean(),
      MetadataContextNamespaces: shortList(string()),
      StatusOnError: integer(0, 599),
      StatPrefix: string(),
      WithRequestBody: object({ MaxRequestBytes: unsigned32, AllowPartialMessage: boolean(), PackAsBytes: boolean() }),
    }),
  }),
  ({ Config, InsertOptions }) => [
    [
      hasTarget(Config.GrpcService) !== hasTarget(Config.HttpService),
      'exactly one of Config.GrpcService or Config.HttpService must have a Target',
    ],
    [
      !InsertOptions.Location.endsWith('Match') || InsertOptions.FilterName !== '',
      'InsertOptions.FilterName is required for this Location',
    ],
  ],
);

const logValue = withRules(unknown(), (value) => [
  [typeof value !== 'object' || value === null, 'must be a text, a number, true or false'],
]);

const otelAccessLogging = withRules(
  object({
    ProxyType: proxyType,
    ListenerType: trafficDirection,
    Config: object({
      LogName: string(),
      GrpcService: extensionGrpcService,
      BufferFlushInterval: shortDuration,
      BufferSizeBytes: unsigned32,
      FilterStateObjectsToLog: shortList(string()),
      RetryPolicy: extensionRetries,
      Body: logValue,
      Attributes: record(logValue),
      ResourceAttributes: record(logValue),
    }),
  }),
  ({ Config }) => [[hasTarget(Config.GrpcService), 'Config.GrpcService.Target is required']],
);

const patch = withRules(
  object({
    ResourceFilter: object({
      ResourceType: oneOf('', 'cluster', 'cluster-load-assignment', 'listener', 'route'),
      TrafficDirection: trafficDirection,
      Services: shortList(withRules(serviceReference, ({ Name }) => [[Name !== '', 'service name is required']])),
    }),
    Op: oneOf('', 'add', 'remove'),
    Path: string(),
    Value: unknown(),
  }),
  ({ ResourceFilter: { ResourceType, TrafficDirection, Services }, Op, Path, Value = null }) => [
    [ResourceType !== '' && TrafficDirection !== '', 'ResourceFilter needs a ResourceType and a TrafficDirection'],
    [Services.length === 0 || TrafficDirection === 'outbound', 'ResourceFilter.Services needs the TrafficDirection "outbound"'],
    [Op !== '', 'Op is required'],
    [/^\/*\w+(?:\/\w+){0,15}$/.test(Path), 'Path must be 1 to 16 names of fields with slashes between them'],
    [(Op === 'add') === (Value !== null), 'the Op "add" needs a Value, and "remove" takes none'],
  ],
);

const propertyOverride = withRules(object({ ProxyType: proxyType, Debug: boolean(), Patches: shortList(patch) }), ({ Patches }) => [
  [Patches.length > 0, 'at least one patch is required'],
]);

const wasm = withRules(
  object({
    Protocol: oneOf('', 'tcp', 'http'),
    ProxyType: proxyType,
    ListenerType: trafficDirection,
    PluginConfig: object({
      Name: string(),
      RootID: string(),
      Configuration: string(),
      CapabilityRestrictionConfiguration: object({ AllowedCapabilities: record(unknown()) }),
      VmConfig: object({
        VmID: string(),
        Runtime: oneOf('', 'v8', 'wamr', 'wavm', 'wasmtime'),
        Configuration: string(),
        EnvironmentVariables: object({ HostEnvKeys: shortList(string()), KeyValues: record(string()) }),
        Code: object({
          Local: object({ Filename: string() }),
          Remote: object({
            HttpURI: object({ Service: serviceReference, URI: string(), Timeout: shortDuration }),
            SHA256: string(),
            RetryPolicy: extensionRetries,
          }),
        }),
      }),
    }),
  }),
  ({ Protocol, ListenerType, PluginConfig }) => {
    const { Local, Remote } = PluginConfig.VmConfig.Code;
    const isLocal = Local.Filename !== '';
    return [
      [Protocol !== '' && ListenerType !== '', 'Protocol and ListenerType are required'],
      [isLocal === (Remote.HttpURI.URI === ''), 'VmConfig.Code needs exactly one of Local.Filename or Remote.HttpURI.URI'],
      [isLocal || (Remote.HttpURI.Service.Name !== '' && Remote.SHA256 !== ''), 'remote code needs HttpURI.Service and SHA256'],
    ];
  },
);

/** The arguments of each built-in extension. Durations decode to milliseconds. */
export const EXTENSION_ARGUMENTS = {
  'builtin/aws/lambda': lambda,
  'builtin/ext-authz': extAuthz,
  'builtin/lua': lua,
  'builtin/otel-access-logging': otelAccessLogging,
  'builtin/property-override': propertyOverride,
  'builtin/wasm': wasm,
};
