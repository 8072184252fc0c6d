/** Every step of a run reads the same plan and policy, and a function instance serves many steps. */

const maxFiles = 16;
/** A parsed file takes many times its size, so large ones are not kept. */
const maxLength = 32 * 1024;

/**
 * Returns a function that remembers what `read` gave for the latest files. Errors are not remembered.
 * `about` must name every other input of `read`. Results are shared, so nobody may change them.
 */
export function recentReads<T>(): (file: Uint8Array | string, about: string, read: () => T) => T {
  const results = new Map<string, T>();
  return (file, about, read) => {
    if (file.length > maxLength) return read();
    const key = typeof file === 'string' ? `${about}\0text\0${file}` : `${about}\0bytes\0${latin1(file)}`;
    const result = results.has(key) ? (results.get(key) as T) : read();
    results.delete(key);
    results.set(key, result);
    if (results.size > maxFiles) results.delete(results.keys().next().value as string);
    return result;
  };
}

const latin1 = ({ buffer, byteOffset, length }: Uint8Array): string =>
  Buffer.from(buffer, byteOffset, length).toString('latin1');
