import { type CaRoots, type IssuedCert, schema } from '@lictor/protocol';
import { caConfiguration, caRoots, issuedCert } from '@lictor/protocol/internal';
import { sharedSerializer, type Serializer } from '../reply/serializer.ts';

export const serializeCaRoots: Serializer<CaRoots> = sharedSerializer(schema.encoder(caRoots));
export const serializeLeaf: Serializer<IssuedCert> = sharedSerializer(schema.encoder(issuedCert));
export const caConfigurationJson = schema.encoder(caConfiguration);
