using Akka.Actor;
using Akka.Dispatch;
using Akka.Event;
using Akka.Hosting.Logging;
using Microsoft.Extensions.Logging;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace Akka.Consensus.Hosting;

/// <summary>Passes each of Akka's log events to the <see cref="ILogger"/> of its source. Akka.Hosting's logger has one category.</summary>
internal sealed class CategoryLogger : ActorBase, IRequiresMessageQueue<ILoggerMessageQueueSemantics>
{
    /// <summary>The category of this library's code outside actors.</summary>
    public const string Own = "Akka.Consensus";

    private readonly ILoggerFactory _loggers = Context.System.Settings.Setup.Get<LoggerFactorySetup>().Value.LoggerFactory;
    private readonly SettingNames _names = SettingNames.Of(Context.System);

    protected override bool Receive(object message)
    {
        if (message is InitializeLogger)
            Sender.Tell(new LoggerInitialized());
        else if (message is LogEvent happened)
            Write(happened);
        return message is InitializeLogger or LogEvent;
    }

    /// <summary>Never an actor's path, because the factory keeps a logger for each category.</summary>
    private static string CategoryOf(LogEvent happened)
    {
        if (happened.LogClass == typeof(PrintableLogging))
            return string.Join('.', happened.LogSource.Split('.').Select(SettingNames.Capitalized));
        if (happened.LogClass is { } type && type != typeof(DummyClassForStringSources) && type != typeof(string))
            return $"{type.Namespace}.{type.Name.Split('`')[0]}".TrimStart('.');

        // Such as "Cluster (akka://shop)". The application's own text sources come here too.
        var name = string.Concat(happened.LogSource.TakeWhile(char.IsAsciiLetter));
        return name is "" or "akka" ? "Akka" : $"Akka.{SettingNames.Capitalized(name)}";
    }

    private static LogLevel LevelOf(LogEvent happened) => happened.LogLevel() switch
    {
        Event.LogLevel.DebugLevel => LogLevel.Debug,
        Event.LogLevel.InfoLevel => LogLevel.Information,
        Event.LogLevel.WarningLevel => LogLevel.Warning,
        _ => LogLevel.Error,
    };

    private static string TextOf(LogEvent happened)
    {
        try
        {
            return $"{happened.Message}";
        }
        catch (FormatException) when (happened.Message is LogMessage malformed)
        {
            return malformed.Format;
        }
    }

    private void Write(LogEvent happened)
    {
        var (category, level) = (CategoryOf(happened), LevelOf(happened));
        var logger = _loggers.CreateLogger(category);
        if (!logger.IsEnabled(level))
            return;
        var original = TextOf(happened);

        // The log of the configuration shows the keys as they are.
        var mayNameSettings = category.StartsWith(Own, StringComparison.Ordinal) && category is not $"{Own}.Config";
        var text = mayNameSettings ? _names.In(original) : original;
        List<KeyValuePair<string, object?>> state = [new("LogSource", happened.LogSource)];
        if (happened.ActivityContext is { } trace)
        {
            state.AddRange(new("Akka.TraceId", trace.TraceId), new("Akka.SpanId", trace.SpanId),
                new("Akka.TraceFlags", (int)trace.TraceFlags));
        }

        // A structured logger renders the template, which has the former words.
        if (text == original && happened.TryGetProperties(out var properties) && properties is not null)
        {
            state.AddRange(properties.Select(property => KeyValuePair.Create(property.Key, (object?)property.Value)));
            state.Add(new("{OriginalFormat}", happened.GetTemplate()));
        }

        logger.Log(level, eventId: default, state, happened.Cause, (_, _) => text);
    }
}
