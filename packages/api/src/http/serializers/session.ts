import { schema, type Session } from '@lictor/protocol';
import { session } from '@lictor/protocol/internal';
import { type SlicedSerializer, sharedListSerializer } from '../reply/serializer.ts';

export const sessionJson = schema.encoder(session);

export const serializeSessions: SlicedSerializer<readonly Session[]> = sharedListSerializer(sessionJson);
