import { type CaRoots, caConfiguration, caRoots, type IssuedCert, issuedCert, schema } from '@lictor/protocol';
import { sharedSerializer, type Serializer } from '../reply/serializer.ts';

export const serializeCaRoots: Serializer<CaRoots> = sharedSerializer(schema.encoder(caRoots));
export const serializeLeaf: Serializer<IssuedCert> = sharedSerializer(schema.encoder(issuedCert));
export const caConfigurationJson = schema.encoder(caConfiguration);
