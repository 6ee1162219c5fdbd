/**
 * Parses the types in a trace's header, which use Apalache's Type System 1.2: `Set(Int)`,
 * `Some(Int) | None(UNIT)`.
 */
import { TlaError } from '../../checker/index.ts';
import { Scanner } from './scanner.ts';

/** A type, as Apalache's type checker writes it. */
export type ApalacheType =
  | { readonly k: 'Bool' | 'Int' | 'Str' }
  /** An uninterpreted type, whose values are only names. */
  | { readonly k: 'sort'; readonly name: string }
  /** A type variable. */
  | { readonly k: 'variable'; readonly name: string }
  | { readonly k: 'set' | 'seq'; readonly of: ApalacheType }
  | { readonly k: 'tuple'; readonly items: readonly ApalacheType[] }
  | { readonly k: 'fn'; readonly key: ApalacheType; readonly value: ApalacheType }
  /**
   * `partial` marks the old record syntax `[a: Int]`, whose values may lack fields. Values of
   * `{ a: Int }` have every field.
   */
  | {
      readonly k: 'record';
      readonly partial: boolean;
      readonly fields: ReadonlyMap<string, ApalacheType>;
      readonly row: string | undefined;
    }
  /** The type of the value for each tag. */
  | {
      readonly k: 'variant';
      readonly options: ReadonlyMap<string, ApalacheType>;
      readonly row: string | undefined;
    }
  | {
      readonly k: 'operator';
      readonly parameters: readonly ApalacheType[];
      readonly result: ApalacheType;
    };

const TOKEN = /\w+|<<|[([{]/y;
const SORT = /^[A-Z_][A-Z0-9_]*$/;
const VARIABLE = /^[a-z]\w*$/;
const WORD = /[A-Za-z_]\w*/y;
const BEFORE_TAG = /(?!(?:Set|Seq)\b)(?=[A-Za-z_]\w*\s*\()/y;

/** Parses a type. @throws TlaError `unsupported` if the text is not a valid type */
export function readType(text: string): ApalacheType {
  const reader = new TypeReader({ path: '', text });
  const type = reader.type();
  reader.end();
  return type;
}

class TypeReader extends Scanner {
  override fail(): never {
    throw new TlaError(
      'unsupported',
      `Apalache writes a type that cannot be read: ${this.text}`,
      undefined,
      'Apalache: type',
    );
  }

  /** The function arrow is right-associative. */
  type(): ApalacheType {
    const left = this.match(BEFORE_TAG) === undefined ? this.single() : this.variant();
    return this.take('->') ? { k: 'fn', key: left, value: this.type() } : left;
  }

  private single(): ApalacheType {
    const token = this.match(TOKEN) ?? this.fail();
    switch (token) {
      case 'Bool':
      case 'Int':
      case 'Str':
        return { k: token };
      case 'Set':
      case 'Seq': {
        this.need('(');
        const of = this.type();
        this.need(')');
        return { k: token === 'Set' ? 'set' : 'seq', of };
      }
      case '<<':
        return { k: 'tuple', items: this.items('>>', () => this.type()) };
      case '[':
        return this.record(']');
      case '{':
        return this.record('}');
      case '(':
        return this.parenthesized();
      default:
        if (SORT.test(token)) return { k: 'sort', name: token };
        if (VARIABLE.test(token)) return { k: 'variable', name: token };
        return this.fail();
    }
  }

  /** A type in parentheses, or the type of an operator. */
  private parenthesized(): ApalacheType {
    const items = this.items(')', () => this.type());
    if (this.take('=>')) return { k: 'operator', parameters: items, result: this.type() };
    const [only] = items;
    if (only === undefined || items.length > 1) return this.fail();
    return only;
  }

  private record(close: string): ApalacheType {
    const fields = new Map<string, ApalacheType>();
    let row: string | undefined;
    this.items(close, () => {
      const name = this.match(WORD);
      if (name === undefined || row !== undefined) this.fail();
      if (this.take(':')) fields.set(name, this.type());
      else row = name;
    });
    return { k: 'record', partial: close === ']', fields, row };
  }

  private variant(): ApalacheType {
    const options = new Map<string, ApalacheType>();
    let row: string | undefined;
    do {
      const tag = this.match(WORD);
      if (tag === undefined || row !== undefined) return this.fail();
      if (this.take('(')) {
        options.set(tag, this.type());
        this.need(')');
      } else row = tag;
    } while (this.take('|'));
    return { k: 'variant', options, row };
  }
}
