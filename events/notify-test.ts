import { z } from 'zod';

/** `doctor --send-test`. Without `environment`, every receiver gets the test. */
export const notifyTestRequest = z.strictObject({ environment: z.string().min(1).max(512).optional() });

/** `why` is absent if the receiver accepted the test. */
export const testedReceiver = z.strictObject({ receiver: z.string(), why: z.string().optional() });
export type TestedReceiver = z.infer<typeof testedReceiver>;
