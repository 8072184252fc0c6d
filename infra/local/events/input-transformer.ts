/**
 * Applies an EventBridge input transformer to a JSON template. Each `<name>` becomes the JSON at its path, or null.
 * @throws SyntaxError if the result is not JSON.
 */
export function transformInput(
  {
    InputPathsMap,
    InputTemplate,
  }: { readonly InputPathsMap: Readonly<Record<string, string>>; readonly InputTemplate: string },
  event: unknown,
): unknown {
  const text = InputTemplate.replaceAll(/<([\w.-]+)>/g, (all, name: string) => {
    const path = InputPathsMap[name];
    return path === undefined ? all : (JSON.stringify(at(path, event)) ?? 'null');
  });
  return JSON.parse(text);
}

const at = (path: string, event: unknown): unknown =>
  path
    .split('.')
    .slice(1)
    .reduce(
      (found: unknown, name) =>
        typeof found === 'object' && found !== null ? (found as Record<string, unknown>)[name] : undefined,
      event,
    );
