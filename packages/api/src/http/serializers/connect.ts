import { caConfiguration, type CaRoots, caRoots, type IssuedCert, issuedCert, schema } from '@lictor/protocol/internal';
import { type Serializer, sharedSerializer } from '../reply/serializer.ts';

export const serializeCaRoots: Serializer<CaRoots> = sharedSerializer(schema.encoder(caRoots));
export const serializeLeaf: Serializer<IssuedCert> = sharedSerializer(schema.encoder(issuedCert));
export const caConfigurationJson = schema.encoder(caConfiguration);
