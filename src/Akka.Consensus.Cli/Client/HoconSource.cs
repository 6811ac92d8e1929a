using System.Text;
using System.Text.RegularExpressions;
using Akka.Consensus.Security;

namespace Akka.Consensus.Cli;

/// <summary>A piece of a value: HOCON as it was written, or the name in <c>${name}</c> or <c>${?name}</c>.</summary>
internal readonly record struct HoconPart(string Text, bool IsSubstitution = false, bool IsOptional = false);

/// <summary>One <c>key = value</c> of a file, with the whole path of its key.</summary>
internal sealed record HoconEntry(string File, int Line, string Key, IReadOnlyList<HoconPart> Value)
{
    /// <summary>The path at which the file was included, with a final dot; empty at the root.</summary>
    public string Scope { get; init; } = "";
}

/// <summary>
/// Lists the assignments of a HOCON file and of those that it includes. This finds only where each value begins and ends, and leaves the
/// values to Akka.
/// </summary>
/// <remarks>
/// Akka's parser cannot be given the whole file. It reads no environment variable, and silently drops settings after a surplus brace, an
/// unclosed quotation mark or a key without a value. A dropped setting may be a secret.
/// </remarks>
internal sealed partial class HoconSource
{
    private const int MaxDepth = 64;

    private readonly string _file;
    private readonly string _text;
    private readonly List<HoconEntry> _entries;
    private readonly IReadOnlyList<string> _includers;
    private string _scope = "";
    private int _at;

    private HoconSource(string file, List<HoconEntry> entries, IReadOnlyList<string> includers)
    {
        (_file, _entries, _includers) = (file, entries, includers);
        try
        {
            _text = LoneCarriageReturn().Replace(File.ReadAllText(file), "\n");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw Error(file, $"The file cannot be read. {failure.Message}");
        }
    }

    private char Next => _at < _text.Length ? _text[_at] : '\0';

    /// <exception cref="CliException">A file cannot be read, or is not HOCON.</exception>
    public static IReadOnlyList<HoconEntry> Read(string file)
    {
        var entries = new List<HoconEntry>();
        new HoconSource(file, entries, []).ReadRoot(prefix: "", depth: 0);
        return entries;
    }

    /// <summary>The error for a file.</summary>
    public static CliException Error(string file, string problem) => new($"configuration {file}: {problem}", ExitCodes.Usage);

    /// <summary>A path without needless quotation marks, so that <c>"a".b</c> and <c>a.b</c> are equal.</summary>
    private static string PathOf(string written) =>
        QuotedName().Replace(written, name => name.Groups[1].Success ? name.Groups[1].Value : name.Value);

    [GeneratedRegex(@"""([\w-]+)""|""(?:[^""\\]|\\.)*""")]
    private static partial Regex QuotedName();

    // Editors show it as a line break, so it must end a comment. CR LF stays, because it may be part of a secret in triple quotes.
    [GeneratedRegex(@"\r(?!\n)")]
    private static partial Regex LoneCarriageReturn();

    private void ReadRoot(string prefix, int depth)
    {
        _scope = prefix;
        SkipBlank(andCommas: false);
        ReadFields(prefix, depth, isBraced: TryTake("{"));
        SkipBlank(andCommas: false);
        if (_at < _text.Length)
            throw Error($"'{Next}' is not expected here");
    }

    private void ReadFields(string prefix, int depth, bool isBraced)
    {
        if (depth > MaxDepth)
            throw Error($"Objects and includes are nested more than {MaxDepth} levels deep");
        for (SkipBlank(andCommas: true); _at < _text.Length && Next != '}'; SkipBlank(andCommas: true))
            ReadField(prefix, depth);
        if (isBraced && !TryTake("}"))
            throw Error($"The {{ of {(prefix.Length > 0 ? prefix[..^1] : "the file")} is not closed");
    }

    private void ReadField(string prefix, int depth)
    {
        var begin = _at;
        while (_at < _text.Length && !char.IsWhiteSpace(Next) && Next is not ('=' or ':' or '{' or '}' or '#') && !Sees("+="))
            TakeToken();
        var name = _text[begin.._at];
        SkipBlank(andCommas: false);
        var (key, appends) = (prefix + PathOf(name), TryTake("+="));
        var isAssigned = appends || TryTake("=") || TryTake(":");
        SkipBlank(andCommas: false);
        if (!isAssigned && Next != '{' && IsRestOfSecret(name, begin))
        {
            _at = begin;
            throw Error($"The value of {_entries[^1].Key} continues here. Put it in quotation marks, or in three of them if it has "
                + "several lines");
        }

        if (name == "include" && !isAssigned && Next != '{')
        {
            Include(prefix, depth);
        }
        else if (name.Length == 0 || !(isAssigned || Next == '{'))
        {
            _at = begin;
            throw Error(name.Length == 0 ? "A key is missing"
                : $"{SecretText.OfName(key)} has no value. Write {SecretText.OfName(name)} = VALUE");
        }
        else if (!appends && TryTake("{"))
        {
            ReadFields(key + ".", depth + 1, isBraced: true);
        }
        else
        {
            var value = ReadValue(key);
            value = appends ? [new(key, true, true), new(" ["), .. value, new("]")] : value;
            _entries.Add(new HoconEntry(_file, LineAt(begin), key, value) { Scope = _scope });
        }
    }

    /// <summary>A comma or a line break ends an unquoted secret. Its rest would be read as a key, which errors show.</summary>
    private bool IsRestOfSecret(string name, int begin) => name is not ("" or "include") && _entries is [.., var last]
        && last.File == _file && Secrets.MayBeSecret(last.Key) && (last.Line == LineAt(begin) || SecretText.OfName(name) != name);

    private void Include(string prefix, int depth)
    {
        var isRequired = TryTake("required(");
        _ = TryTake("file(");
        var begin = _at;
        if (Next != '"')
            throw Error("Only files can be included. Write include \"other.conf\"");
        TakeToken();
        var name = _text[(begin + 1)..(_at - 1)].Replace(@"\\", @"\", StringComparison.Ordinal);
        while (Next == ')')
            _at++;
        var path = Path.GetFullPath(name, Path.GetDirectoryName(Path.GetFullPath(_file))!);
        path = File.Exists(path) || !File.Exists(path + ".conf") ? path : path + ".conf";
        List<string> includers = [.. _includers, Path.GetFullPath(_file)];
        if (includers.Contains(path))
            throw Error($"The file includes itself through {path}");
        if (isRequired || File.Exists(path))
            new HoconSource(path, _entries, includers).ReadRoot(prefix, depth + 1);
        else
            Failures.Warn($"configuration {_file}: The included file {path} does not exist, and is ignored.");
    }

    private List<HoconPart> ReadValue(string key)
    {
        var (parts, plain, open, first) = (new List<HoconPart>(), new StringBuilder(), 0, _at);
        while (_at < _text.Length && (open > 0 || Next is not ('\n' or ',' or '}')))
        {
            var begin = _at;
            if (Sees("://"))
                throw Error($"The // in the value of {key} would begin a comment. Put the address in quotation marks");
            if (SkipComment())
                continue;
            if (TryTake("${"))
            {
                var isOptional = TryTake("?");
                var end = _text.IndexOfAny(['}', '\n'], _at);
                if (end < 0 || _text[end] != '}')
                    throw Error($"A ${{ in the value of {key} is not closed");
                parts.AddRange([new(plain.ToString()), new(PathOf(_text[_at..end].Trim()), IsSubstitution: true, isOptional)]);
                (_at, plain) = (end + 1, plain.Clear());
                continue;
            }

            open += Next is '[' or '{' ? 1 : Next is ']' or '}' ? -1 : 0;
            if (open is < 0 or > MaxDepth)
                break;
            TakeToken();
            plain.Append(_text, begin, _at - begin);
        }

        if (open == 0 && _at > first)
            return [.. parts, new(plain.ToString())];
        _at = first;
        throw Error(open == 0 ? $"{key} has no value" : $"The brackets in the value of {key} do not match");
    }

    /// <summary>Takes a quoted string, or else one character.</summary>
    private void TakeToken()
    {
        var quote = TryTake("\"\"\"") ? "\"\"\"" : _text[_at++] == '"' ? "\"" : null;
        while (quote is not null && !TryTake(quote))
        {
            if (_at >= _text.Length || (quote.Length == 1 && Next == '\n'))
                throw Error("A quotation mark is not closed");
            _at += quote.Length == 1 && Next == '\\' ? 2 : 1;
        }
    }

    private void SkipBlank(bool andCommas)
    {
        while (SkipComment() || char.IsWhiteSpace(Next) || (andCommas && Next == ','))
            _at = Math.Min(_at + 1, _text.Length);
    }

    /// <summary>Stops at the end of the comment's line.</summary>
    private bool SkipComment()
    {
        if (Next != '#' && !Sees("//"))
            return false;
        _at = _text.IndexOf('\n', _at) is >= 0 and var end ? end : _text.Length;
        return true;
    }

    private bool Sees(string text) => _text.AsSpan(Math.Min(_at, _text.Length)).StartsWith(text, StringComparison.Ordinal);

    private bool TryTake(string text)
    {
        var sees = Sees(text);
        _at += sees ? text.Length : 0;
        return sees;
    }

    private int LineAt(int position) => _text.AsSpan(0, Math.Min(position, _text.Length)).Count('\n') + 1;

    private CliException Error(string problem) => Error(_file, $"line {LineAt(_at)}: {problem}.");
}
