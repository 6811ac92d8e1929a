using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Akka.Consensus.Objects;
using Akka.Util;
using static Akka.Consensus.Objects.ObjectComparison;

namespace Akka.Consensus.Serialization;

/// <summary>Decides whether a value has survived a serializer, by comparing it with what was read back.</summary>
internal static class ReadBack
{
    /// <param name="value">The original.</param>
    /// <param name="copy">What was read back. Its caches may be filled.</param>
    /// <param name="again">
    /// Makes another round trip, if code of the application may round a value on purpose. A difference is then accepted if no member is
    /// left empty, and the next round trip changes nothing more. Null if the copy must be exact.
    /// </param>
    /// <param name="scope">What counts as content.</param>
    /// <param name="unread">Fields that the serializer does not read, so that a difference in them is no rounding.</param>
    /// <returns>The member that differs, with the remedy; null if nothing is lost.</returns>
    public static string? FindLoss(object? value, object? copy, Func<object, object?>? again, Scope scope = Scope.Value,
        IReadOnlySet<FieldInfo>? unread = null)
    {
        // An actor reference is read back as whatever its path resolves to.
        var mismatches = FindMismatches(value, copy, scope).Where(mismatch => mismatch is not { Part: ISurrogated, Copy: ISurrogated })
            .Where(mismatch => scope == Scope.MachineState || !IsRoundedText(mismatch));
        if (mismatches.ToList() is not [_, ..] first)
            return null;

        // A cache differs either before or after it is filled in the copy. Data differs both times.
        var before = first.Select(KeyOf).ToHashSet();
        foreach (var owner in first.Select(mismatch => mismatch.Owner).OfType<object>().Distinct(ReferenceEqualityComparer.Instance))
            MemberUsage.FillCaches(owner!);
        var lasting = mismatches.Where(mismatch => before.Contains(KeyOf(mismatch))).ToList();
        if (lasting is [])
            return null;
        if (lasting.Select(FindChangedMeaning).FirstOrDefault(problem => problem is not null) is { } changed)
            return changed;
        if (again is null || copy is null)
            return DescribeDifference(lasting[0]);
        var lost = lasting.Find(mismatch => mismatch.Field is { } field && unread?.Contains(field) == true)?.Member
            ?? new MemberUsage(value, scope: scope).FindDroppedIn(new MemberUsage(copy, fillsCaches: true, scope));
        if (lost is null)
            return FindLoss(copy, again(copy), again: null, scope);
        var reset = lasting.Find(mismatch => IsReset(mismatch) && NameOf(mismatch.Field!) == lost.Split('.')[^1]);
        return reset is null ? DescribeLost(lost) : DescribeDifference(reset);
    }

    /// <summary>Names a time that has lost its seconds, as Newtonsoft.Json 13.0.1 writes it; null if there is none.</summary>
    public static string? FindCutTime(object value, object? copy) =>
        FindMismatches(value, copy, Scope.Value).FirstOrDefault(mismatch => mismatch.Part is TimeOnly) is { } cut
            ? $"The TimeOnly in {cut.Member} loses its seconds. Use a TimeSpan, or reference the latest Newtonsoft.Json."
            : null;

    /// <summary>The whole message for a problem of a type; null for none.</summary>
    [return: NotNullIfNotNull(nameof(problem))]
    public static string? Describe(Type type, string? problem) =>
        problem is null ? null : $"{type.Name} does not survive serialization. {problem}";

    public static string DescribeReversed(string member) => $"The stack in {member} is read back in reverse order. Use a list.";

    public static string DescribeLost(string member) => $"The content of {member} is lost. Use a public property with a public setter or "
        + "a constructor parameter, or mark a cache with [field: NonSerialized].";

    // Half a surrogate pair is no character. It is left when a user's text is cut to a length, and UTF-8 has U+FFFD in its place.
    private static bool IsRoundedText(Mismatch mismatch) =>
        mismatch is { Part: string text, Copy: string read } && Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) == read;

    private static bool IsReset(Mismatch mismatch) =>
        mismatch.Field is not null && MemberUsage.IsBlank(mismatch.Part) && !MemberUsage.IsBlank(mismatch.Copy);

    private static string DescribeDifference(Mismatch mismatch) => mismatch switch
    {
        { Field.FieldType: var type } when JsonTypeCheck.IsStack(type) => DescribeReversed(mismatch.Member),
        { Part: IEnumerable part, Copy: IEnumerable copy } when !CollectionComparison.BehaveAlike(part, copy, mismatch.Field) =>
            $"The {part.GetType().Name} in {mismatch.Member} is read back as {copy.GetType().Name}. Declare its exact type.",
        _ when IsReset(mismatch) => $"The null, zero, false or empty value of {mismatch.Member} is lost. Remove its initializer, or give "
            + "it a public setter and let the serializer write such values.",
        _ => DescribeLost(mismatch.Member),
    };

    private static (object?, object?) KeyOf(Mismatch mismatch) =>
        (mismatch.Field, mismatch.Part is ValueType ? mismatch.Part : RuntimeHelpers.GetHashCode(mismatch.Part));

    private static string? FindChangedMeaning(Mismatch mismatch) => mismatch switch
    {
        { IsSplit: true, Part: IEnumerable } => $"JSON does not keep {mismatch.Member}. Give each reference its own copy of the "
            + "collection, or declare all of them as immutable or read-only collections.",
        { IsSplit: true } => $"JSON does not keep {mismatch.Member}. Refer to the object by an id, or replace its setters with init.",
        { Part: not (null or JsonElement or JsonNode), Copy: JsonElement or JsonNode } =>
            $"The {mismatch.Part.GetType().Name} in {mismatch.Member} is read back as raw JSON. Declare its exact type, or JsonElement.",
        { Part: string text, Copy: string read } when text.Length == read.Length && read.Contains('\uFFFD', StringComparison.Ordinal) =>
            $"The text in {mismatch.Member} is not valid UTF-16. Do not cut a string within a surrogate pair.",
        { Part: IEnumerable part, Copy: IEnumerable copy } when !CollectionComparison.KeepsComparer(part, copy, mismatch.Field) =>
            $"The comparer of {mismatch.Member} is lost. Use the default comparer with normalized keys, or copy the collection with its "
            + "comparer in the setter or the constructor that receives it. The JSON of Akka.Consensus also keeps the ordinal and invariant "
            + "comparers of StringComparer, in a member that is declared as a dictionary or a set.",
        { Part: { } part, Copy: { } copy } when part.GetType() != copy.GetType() && HasMeaningfulClass(part) =>
            $"The {part.GetType().Name} in {mismatch.Member} is read back as {copy.GetType().Name}. Declare the exact type, or register "
            + "the subclass with the serializer, as with [JsonDerivedType] and a discriminator.",
        { Field: null, Part: ValueType part, Copy: { } copy } when part.GetType() != copy.GetType() =>
            $"The {part.GetType().Name} in {mismatch.Member} is read back as {copy.GetType().Name}. Make it a property of a record.",
        { Part: { } part, Copy: { } copy } when IsOtherKind(part, copy) =>
            $"The {part.GetType().Name} in {mismatch.Member} is read back as {copy.GetType().Name}. Declare its exact type.",
        _ => null,
    };

    // In a member that is declared as object, Akka's JSON turns a Guid into a string, an enum into a number, and some strings into times.
    private static bool IsOtherKind(object part, object copy) => part.GetType() != copy.GetType()
        && part is string or Version or (ValueType and not (IEnumerable or JsonElement)) && !(IsNumber(part) && IsNumber(copy));

    private static bool IsNumber(object value) =>
        value is not Enum && Type.GetTypeCode(value.GetType()) is >= TypeCode.SByte and <= TypeCode.Decimal;

    // Serializers choose their own classes for collections, numbers and actor references.
    private static bool HasMeaningfulClass(object part) =>
        part is not (IEnumerable or Enum) && !MemberUsage.IsOfLibrary(part.GetType()) && !ObjectShape.Of(part.GetType()).IsOpaque;
}
