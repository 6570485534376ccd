import { schema, type Session, session } from '@lictor/protocol';
import { type SlicedSerializer, sharedListSerializer } from '../reply/serializer.ts';

export const sessionJson = schema.encoder(session);

export const serializeSessions: SlicedSerializer<readonly Session[]> = sharedListSerializer(sessionJson);
