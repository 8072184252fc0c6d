/** Loads the user's ops during synthesis, so that a mistake fails there and not in every deployed function. */
export {};

try {
  const { adapters } = await import('../../adapters.ts');
  const valid =
    Array.isArray(adapters) && adapters.every((op) => op?.adapter && op.name && typeof op.apply === 'function');
  if (!valid) throw new Error('the module must export `adapters`, an array of ops');
  await import('../../shared/adapters/registry.ts');
  process.exit(0);
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exit(1);
}
