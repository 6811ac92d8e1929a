using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>
/// Follows readings of the real clock through one method: through arithmetic, local variables, and calls that return only such readings.
/// Each value is the name of its clock, or null. In doubt it is null, so that a correct test is not refused.
/// </summary>
internal sealed class ClockFlow(Func<MethodReference, MethodDefinition?> resolve)
{
    // An empty Nullable, which the compiler uses in arithmetic with one.
    private const string NoValue = "";

    private static readonly HashSet<string> Clocks =
    [
        "DateTime.UtcNow", "DateTime.Now", "DateTimeOffset.UtcNow", "DateTimeOffset.Now", "Environment.TickCount",
        "Environment.TickCount64", "Stopwatch.Elapsed", "Stopwatch.ElapsedMilliseconds", "Stopwatch.ElapsedTicks",
        "Stopwatch.GetTimestamp", "Stopwatch.GetElapsedTime",
    ];

    private readonly Dictionary<MethodDefinition, Result> _results = [];

    /// <summary>The clock whose reading the method tests for being less or greater than something; null if there is none.</summary>
    public string? FindComparison(MethodDefinition method) => Follow(method).Compared;

    private static bool IsOrdering(Instruction step) => step.Operand is MethodReference called
        ? called.Name is "op_LessThan" or "op_LessThanOrEqual" or "op_GreaterThan" or "op_GreaterThanOrEqual"
        : step.OpCode.Name.Split('.')[0] is "blt" or "ble" or "bgt" or "bge" or "clt" or "cgt" && !IsTestForZero(step);

    // The compiler writes "!= 0" as an unsigned comparison.
    private static bool IsTestForZero(Instruction step) =>
        step.OpCode == OpCodes.Cgt_Un && (step.Previous.OpCode == OpCodes.Conv_I8 ? step.Previous : step).Previous.Operand is 0;

    private static string? Merge(string? one, string? other) => one is NoValue ? other : other is null ? null : one;

    // An async method keeps its variables in the fields of a generated type.
    private static object? VariableOf(Instruction step) =>
        step.Operand is FieldReference { DeclaringType.Name: ['<', ..] } field ? field.FullName : step.Operand as VariableDefinition;

    // Cecil names a stack behavior by its values, such as Popref_pop1.
    private static int CountOf(StackBehaviour behavior) => $"{behavior}".EndsWith('0') ? 0 : $"{behavior}".Split('_').Length;

    private static (int Pops, int Pushes) EffectOf(Instruction step) => (step.Operand, step.OpCode) switch
    {
        (IMethodSignature called, { Code: Code.Newobj }) => (called.Parameters.Count, 1),
        (IMethodSignature called, { FlowControl: FlowControl.Call }) => (called.Parameters.Count + (called.HasThis ? 1 : 0),
            called.ReturnType.GetElementType().MetadataType == MetadataType.Void ? 0 : 1),
        _ => (CountOf(step.OpCode.StackBehaviourPop), CountOf(step.OpCode.StackBehaviourPush)),
    };

    private Result Follow(MethodDefinition method)
    {
        if (!_results.TryAdd(method, default))
            return _results[method];
        List<string?>? stack = [];
        var (variables, jumps) = (new Dictionary<object, Stored>(), new Dictionary<Instruction, List<string?>>());
        var (compared, returned) = ((string?)null, new List<string?>());
        method.Body.SimplifyMacros();
        foreach (var step in method.Body.Instructions)
        {
            var arriving = jumps.GetValueOrDefault(step);
            stack = [.. (stack ?? arriving ?? []).Zip(arriving ?? stack ?? [], Merge)];
            var (pops, pushes) = EffectOf(step);
            var input = stack.TakeLast(pops).FirstOrDefault(value => value is not (null or NoValue));
            var output = OutputOf(step, input);
            if (VariableOf(step) is { } variable)
                output = Access(step, variable, pushes == 0, input, variables);
            stack = [.. stack.SkipLast(pops), .. Enumerable.Repeat(output, pushes)];

            compared ??= IsOrdering(step) ? input : null;
            if (step.OpCode == OpCodes.Ret)
                returned.Add(input);
            if (step.Operand is Instruction target)
                jumps[target] = stack;
            if (step.OpCode.FlowControl is FlowControl.Branch or FlowControl.Return or FlowControl.Throw)
                stack = null;
        }

        return _results[method] = new Result(compared, returned.Contains(null) ? null : returned.FirstOrDefault());
    }

    private static string? Access(Instruction step, object variable, bool stores, string? input, Dictionary<object, Stored> variables)
    {
        var last = variables.GetValueOrDefault(variable);
        if (step.Next is { OpCode.Code: Code.Initobj, Operand: TypeReference { Name: "Nullable`1" } })
            (stores, input) = (true, NoValue);

        // Stores without a read between them are in alternative branches.
        variables[variable] = stores ? new(last.IsUnread ? Merge(last.Value, input) : input, true) : last with { IsUnread = false };
        return last.Value;
    }

    private string? OutputOf(Instruction step, string? input)
    {
        if (step is not { Operand: MethodReference called, OpCode.FlowControl: FlowControl.Call })
            return step.OpCode.Name.Split('.')[0] is "add" or "sub" or "mul" or "div" or "conv" or "dup" ? input : null;
        if (resolve(called) is { } own)
            return own is { HasBody: true, IsVirtual: false, ReturnType.IsValueType: true } ? Follow(own).Returned : null;
        var name = $"{called.DeclaringType.Name}.{called.Name.Replace("get_", "", StringComparison.Ordinal)}";
        var isArithmetic = called.DeclaringType.Name is "DateTime" or "DateTimeOffset" or "TimeSpan" or "Nullable`1" or "Math"
            && called.ReturnType.MetadataType != MetadataType.String;
        return Clocks.Contains(name) ? name : isArithmetic ? input : null;
    }

    private readonly record struct Stored(string? Value, bool IsUnread);

    private readonly record struct Result(string? Compared, string? Returned);
}
