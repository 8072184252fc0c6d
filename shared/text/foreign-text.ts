/**
 * Prepares text from a provider or a tool for use in a message. Readers and renderers take a `lockkeeper` command in backticks for our own
 * advice, and complete it with the run's flags. Text that has one loses its backticks.
 */
export const foreignText = (text: string): string =>
  /`\s*\/?lockkeeper\s/i.test(text) ? text.replaceAll('`', "'") : text;
