type Variables = Readonly<Record<string, string>>;

/**
 * Go collects garbage whenever its heap has doubled, which costs a short command much of its processor time. Commands that run no provider
 * keep a small heap, so they may let it grow further. The others keep Go's defaults: without a memory limit a large root would grow
 * fivefold, and any limit slows down a root that needs more.
 * @param own the job's variables. The policy's `GOGC` or `GOMEMLIMIT` turns this off.
 */
export function runtimeSettings([command = '']: readonly string[], own: Variables): Variables {
  const isOwn = own['GOGC'] !== undefined || own['GOMEMLIMIT'] !== undefined;
  return isOwn || ['plan', 'show', 'apply'].includes(command) ? {} : { GOGC: '400' };
}
