/** Options for a Node.js that runs simulations. They produce mostly short-lived objects, which a large young generation suits. */
export const largeYoungGeneration = ['--min-semi-space-size=32', '--max-semi-space-size=64'] as const;
