/** The part of alembic.ini that one call of Alembic reads. */
interface AlembicSection {
  /** Its settings, followed by the defaults. */
  readonly text: string;
  /** The arguments that select it. */
  readonly args: readonly string[];
  readonly notes: readonly string[];
}

/** Takes `[alembic]`, or else the first section with migrations or a database of its own. */
export function alembicSection(ini: string): AlembicSection {
  const sections = new Map(ini.split(/^(?=\[)/m).map((text) => [/^\[([\w.:-]+)\]/.exec(text)?.[1] ?? '', text]));
  // The multidb template migrates every section that `databases` lists.
  const listed: readonly string[] = /^databases\s*=(.*)/m.exec(ini)?.[1]?.match(/[\w.-]+/g) ?? [];
  const names = [...sections]
    .filter(
      ([name, text]) =>
        /^(script_location|version_locations)\b/m.test(text) ||
        (/^sqlalchemy\.url/m.test(text) && !listed.includes(name)),
    )
    .map(([name]) => name)
    .filter((name) => name !== '' && name !== 'DEFAULT');
  const chosen = names.includes('alembic') ? 'alembic' : (names[0] ?? 'alembic');
  const others = names.filter((name) => name !== chosen);
  const note = `Its line runs only the section ${chosen} of alembic.ini, and not ${others.join(', ')}. Add a line with \`--name\` for each that previews need.`;
  return {
    text: [chosen, 'DEFAULT', ''].map((name) => sections.get(name) ?? '').join('\n'),
    args: chosen === 'alembic' ? [] : ['--name', chosen],
    notes: others.length > 0 ? [note] : [],
  };
}
