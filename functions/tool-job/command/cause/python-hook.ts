/** Code that Python loads before the command's own. Python 2 can load it too, but reports nothing. */
import { reportFile } from './report.ts';

/** libpq reads its sockets outside Python, so this reads the exception that ends the process. */
export const pythonHook = `
import atexit, os, sys

folder = os.path.dirname(__file__)
path = os.path.join(folder, '${reportFile}')
names = ('sqlstate', 'message', 'detail', 'hint', 'table', 'column', 'constraint')
handled = []

def fields_of(error):
    # In turn: psycopg and psycopg2, asyncpg, pg8000.
    if hasattr(error, 'diag'):
        source, keys = error.diag, 'sqlstate message_primary message_detail message_hint table_name column_name constraint_name'
    else:
        source, keys = error, 'sqlstate message detail hint table_name column_name constraint_name'
    values = [getattr(source, key, None) for key in keys.split()]
    if error.args and isinstance(error.args[0], dict) and 'S' in error.args[0]:
        values = [error.args[0].get(key) for key in 'CMDHtcn']
    # Only psycopg2 keeps the statement.
    statement = getattr(getattr(error, 'cursor', None), 'query', None) or b''
    return dict(zip(names, values), statement=statement.decode('utf8', 'replace')) if values[0] and values[1] else None

def chain_of(error):
    chain = []
    while error is not None and len(chain) < 20:
        chain.append(error)
        error = error.__cause__ or error.__context__
    return chain

def files_of(trace):
    # A declarative migration has no frame of its own, but is an argument of the tool's functions.
    while trace:
        code, variables = trace.tb_frame.f_code, trace.tb_frame.f_locals
        yield code.co_filename
        for name in code.co_varnames[:code.co_argcount]:
            yield getattr(sys.modules.get(type(variables.get(name)).__module__), '__file__', None)
        trace = trace.tb_next

def describe(thrown):
    chain = chain_of(thrown)
    files = [os.path.abspath(one) for each in chain for one in files_of(each.__traceback__) if isinstance(one, str)]
    found = [(at, fields_of(one)) for at, one in enumerate(chain) if fields_of(one)]
    if not found:
        return {'frames': files}
    at, outermost = found[0]
    # An exception that merely occurred while the error was handled is another failure.
    if not all(one.__cause__ or outermost['message'] in str(one) for one in chain[:at]):
        return {'frames': files}
    error = next((one for _, one in found if one['sqlstate'] != '25P02'), outermost)
    return {'error': dict(error, frames=files, isRaised=True)}

def report():
    try:
        thrown = getattr(sys, 'last_value', None) or handled[-1]
        import json
        found = describe(thrown)
        with open(path, 'w' if 'error' in found else 'x') as file:
            json.dump(found, file)
    except Exception:
        pass

def exit_and_remember(status=None, exit=sys.exit):
    handled[:] = [sys.exc_info()[1]] if status and sys.exc_info()[1] else []
    exit(status)

if sys.version_info[0] > 2:
    atexit.register(report)
    sys.exit = exit_and_remember
try:
    os.remove(path)
except OSError:
    pass

# This file hides any other of its name.
sys.path[:] = [one for one in sys.path if one != folder]
own = sys.modules.pop('sitecustomize')
try:
    import sitecustomize
except ImportError as error:
    if getattr(error, 'name', 'sitecustomize') != 'sitecustomize':
        raise
finally:
    sys.modules.setdefault('sitecustomize', own)
`;
