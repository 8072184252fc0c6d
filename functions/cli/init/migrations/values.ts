import type {
  ConnectionPart,
  Expected,
  ExpectedVariables,
  StarterDatabase,
} from '../../../../shared/adapters/definition/starter.ts';
import type { PlanValue } from '../../../../shared/model/config/plan.ts';

/** The value in a plan that gives a variable what it expects of this database. */
export function valueFor(expected: Expected, database: StarterDatabase): PlanValue {
  switch (expected.is) {
    case 'url':
    case 'direct-url':
      return { from: `${database.line}.${database.url}` };
    case 'driver-url':
      return driverUrl(expected.driver, database);
    case 'postgres-url':
      return `postgres://${addressOf(database)}?sslmode=require`;
    case 'part': {
      const part = database.parts[expected.part];
      return typeof part === 'string' ? part : { from: `${database.line}.${part.output}` };
    }
    case 'text':
      return expected.text;
  }
}

export const valuesFor = (variables: ExpectedVariables, database: StarterDatabase): Record<string, PlanValue> =>
  Object.fromEntries(Object.entries(variables).map(([name, expected]) => [name, valueFor(expected, database)]));

/** SQLAlchemy passes the query to the driver as arguments, and two have no `sslmode`: asyncpg gets PGSSLMODE, and pg8000 tries TLS itself. */
const driverUrl = (driver: string, database: StarterDatabase): string =>
  `postgresql+${driver}://${addressOf(database)}${['asyncpg', 'pg8000'].includes(driver) ? '' : '?sslmode=require'}`;

function addressOf({ line, parts }: StarterDatabase): string {
  function at(name: ConnectionPart): string {
    const part = parts[name];
    return typeof part === 'string' ? part : `\${lines.${line}.${part.inUrl ?? part.output}}`;
  }
  return `${at('user')}:${at('password')}@${at('host')}:${at('port')}/${at('database')}`;
}
