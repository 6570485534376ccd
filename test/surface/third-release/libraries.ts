// The packages and entry points that came with this release.
import { deepEqual, equal, throws } from 'node:assert/strict';
import { ConfigError, type LoadRequest, loadConfig, NOTHING_REQUESTED, type RuntimeConfig, systemLoadEnvironment } from '@lictor/config';
import { type DataplaneSettings, DEFAULT_DATAPLANE_SETTINGS } from '@lictor/dataplane';

// config
const request: LoadRequest = { ...NOTHING_REQUESTED, isDevMode: true, hclFragments: ['node_name = "one" datacenter = "east"'] };
const config: RuntimeConfig = loadConfig(request, systemLoadEnvironment);
deepEqual([config.nodeName, config.datacenter], ['one', 'east']);
throws(() => loadConfig({ ...request, hclFragments: ['no_such_key = 1'] }, systemLoadEnvironment), ConfigError);

// dataplane
const settings: DataplaneSettings = { ...DEFAULT_DATAPLANE_SETTINGS, addresses: '127.0.0.1', proxyId: 'web-sidecar-proxy' };
equal(settings.grpcPort, 8502);
