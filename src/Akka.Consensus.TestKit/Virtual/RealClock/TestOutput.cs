namespace Akka.Consensus.TestKit.Virtual;

/// <summary>The output of the running test. This package depends on no test framework.</summary>
internal static class TestOutput
{
    /// <summary>NUnit and MSTest capture the console. xunit does not, but its version 3 has an ambient context.</summary>
    public static void WriteLine(string line)
    {
        var context = Type.GetType("Xunit.TestContext, xunit.v3.core")?.GetProperty("Current")?.GetValue(null);
        var output = context?.GetType().GetProperty("TestOutputHelper")?.GetValue(context);
        if (output?.GetType().GetMethod("WriteLine", [typeof(string)]) is { } write)
            write.Invoke(output, [line]);
        else
            Console.WriteLine(line);
    }
}
