/** A function whose initialisation lasts until the test's server answers. */
await fetch(process.env['PROVIDER'] ?? '', {
  method: 'POST',
  body: JSON.stringify({ pid: process.pid, body: 'init' }),
});

export const handler = async (): Promise<number> => Date.now();
