type Step = () => unknown;

/**
 * Runs a set-up that registers a clean-up step for each resource it creates. `stop` runs all steps in reverse order, even if some fail.
 * A set-up that fails is cleaned up at once.
 */
export async function withCleanup<T extends object>(
  setUp: (defer: (step: Step) => void) => Promise<T>,
): Promise<T & { stop(): Promise<void> }> {
  const steps: Step[] = [];
  async function cleanUp(errors: unknown[]): Promise<void> {
    for (const step of steps.splice(0))
      await Promise.resolve()
        .then(step)
        .catch((error: unknown) => errors.push(error));
    if (errors.length > 0)
      throw errors.length === 1
        ? errors[0]
        : new AggregateError(errors, 'Clean-up failed: look for resources named lockkeeper-test-*.');
  }
  try {
    return { ...(await setUp((step) => void steps.unshift(step))), stop: () => cleanUp([]) };
  } catch (error) {
    await cleanUp([error]);
    throw error;
  }
}
