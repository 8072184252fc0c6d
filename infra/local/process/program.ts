/** Locates a worker or child process script next to the caller: the source file when running from source, otherwise its bundle. */
export function siblingScript(callerUrl: string, source: string, bundle: string): URL {
  return new URL(callerUrl.endsWith('.ts') ? source : bundle, callerUrl);
}
