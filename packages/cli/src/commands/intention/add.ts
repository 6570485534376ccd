import { ApiError, type IntentionInput, type LictorClient } from '@lictor/sdk';
import { destinationOf, sourceOf } from './names.ts';

/**
 * Creates an intention through the legacy API, which keeps the IDs of the destination's other intentions. That API refuses a destination
 * that was written as a config entry, as every destination in audit mode is. The intention is then written by its source and destination.
 */
export async function addIntention({ connect }: LictorClient, intention: IntentionInput): Promise<void> {
  try {
    await connect.createIntention(intention);
  } catch (error) {
    if (!(error instanceof ApiError && error.body.includes('cannot use legacy intention API'))) throw error;
    const { value: existing } = await connect.intentionExact(sourceOf(intention), destinationOf(intention));
    if (existing !== undefined) throw new Error('an intention for this source and destination exists', { cause: error });
    await connect.upsertIntention(intention);
  }
}
